"""Turns a generator of steps and items into an iterator. Unlike a generator, it continues after an exception."""

from collections.abc import AsyncIterator, Callable, Generator, Iterator
from functools import partial, wraps

from ._waiting import Step

type Items[T] = Generator[Step | T]


class _Loop[T]:
    def __init__(self, start: Callable[[], Items[T]]) -> None:
        self._start, self._items = start, start()

    def _advance(self) -> Step | T | None:
        try:
            return next(self._items, None)
        except BaseException:
            self._items = self._start()
            raise


class _BlockingLoop[T](_Loop[T], Iterator[T]):
    def __next__(self) -> T:
        while (item := self._advance()) is not None:
            if not isinstance(item, Step):
                return item
            item.in_thread()
        raise StopIteration

    def close(self) -> None:
        self._items.close()


class _AsyncLoop[T](_Loop[T], AsyncIterator[T]):
    async def __anext__(self) -> T:
        while (item := self._advance()) is not None:
            if not isinstance(item, Step):
                return item
            await item.in_task()
        raise StopAsyncIteration

    async def aclose(self) -> None:
        self._items.close()


def iterator[**P, T](operation: Callable[P, Items[T]]) -> Callable[P, Iterator[T]]:
    @wraps(operation)
    def loop(*args: P.args, **kwargs: P.kwargs) -> Iterator[T]:
        return _BlockingLoop(partial(operation, *args, **kwargs))

    return loop


def async_iterator[**P, T](operation: Callable[P, Items[T]]) -> Callable[P, AsyncIterator[T]]:
    @wraps(operation)
    def async_loop(*args: P.args, **kwargs: P.kwargs) -> AsyncIterator[T]:
        return _AsyncLoop(partial(operation, *args, **kwargs))

    return async_loop
