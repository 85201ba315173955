"""Loads the libraries that only some programs need."""

import importlib
from typing import Any


def require(module: str, package: str) -> Any:
    try:
        return importlib.import_module(module)
    except ImportError as error:
        raise ImportError(f"run `pip install '{package}'`: {error}") from error
