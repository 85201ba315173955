"""Fixtures, which pytest finds when the package is installed."""

from collections.abc import Iterator

import pytest

from . import Client
from .testing import Node


@pytest.fixture(scope="session")
def holdfast_node() -> Iterator[Node]:
    """One node for all tests. It has `address`, `client()` and `async_client()`."""
    with Node() as node:
        yield node


@pytest.fixture
def holdfast(holdfast_node: Node) -> Iterator[Client]:
    """A client of that node for one test. The topics of earlier tests stay."""
    with holdfast_node.client() as client:
        yield client
