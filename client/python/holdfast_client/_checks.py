"""Checks the arguments that the client uses itself. `_api.encode` checks those that it sends."""

import inspect
from collections.abc import Callable
from datetime import timedelta

Seconds = timedelta | float


def positive(name: str, value: float) -> float:
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise TypeError(f"{name} must be a number, not {value!r}")
    if not value > 0:
        raise ValueError(f"{name} must be more than 0, not {value!r}")
    return value


def count(name: str, value: int, least: int = 1) -> int:
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"{name} must be an int, not {value!r}")
    if value < least:
        raise ValueError(f"{name} must be at least {least}, not {value}")
    return value


def duration(name: str, value: Seconds) -> float:
    """Can be negative, because programs compute it from a deadline."""
    if isinstance(value, timedelta):
        return value.total_seconds()
    if isinstance(value, bool) or not isinstance(value, int | float) or value != value:
        raise TypeError(f"give {name} in seconds or as a timedelta, not as {value!r}")
    return value


def check_functions(can_await: bool, /, **functions: Callable[..., object] | None) -> None:
    for name, function in functions.items():
        if function is not None and not callable(function):
            raise TypeError(f"{name} must be a function, not {function!r}")
        if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
            raise TypeError(f"{name} must not contain yield, because its body would never run")
        if inspect.iscoroutinefunction(function) and not can_await:
            raise TypeError(f"{name} must not be async, because nothing would await it")


def check_handler(can_await: bool, handler: Callable[..., object] | None) -> None:
    if handler is None:
        raise TypeError("give a function as the handler, not None")
    check_functions(can_await, handler=handler)
