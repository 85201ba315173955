"""Prints the public API of the Python package in a folder, one fact in each line: list_api.py FOLDER

An addition leaves all lines as they are. A new required parameter changes the line `requires`.
"""

import ast
import importlib
import inspect
import sys
import types
import typing
from collections.abc import Callable, Generator, Iterator

PACKAGE = "holdfast_client"
PROTOCOLS = ("__iter__", "__aiter__", "__enter__", "__exit__", "__aenter__", "__aexit__", "__await__")
# Applications get the objects of the other classes from a client.
CONSTRUCTED = (
    "Client",
    "AsyncClient",
    "HoldfastError",
    "Record",
    "DeletedRecords",
    "Stored",
    "Topic",
    "Retry",
    "Reject",
)


def show(kind: object) -> str:
    """The same text in each version of Python, without the private modules."""
    origin, arguments = typing.get_origin(kind), typing.get_args(kind)
    if origin in (typing.Union, types.UnionType):
        return " | ".join(sorted(map(show, arguments)))
    if origin is typing.Literal:
        return " | ".join(sorted(map(repr, arguments)))
    if origin is not None:
        return f"{show(origin)}[{', '.join(map(show, arguments))}]"
    if isinstance(kind, list):
        return f"[{', '.join(map(show, kind))}]"
    if kind is inspect.Parameter.empty:
        return "Any"
    return "None" if kind is types.NoneType else str(getattr(kind, "__name__", kind))


def show_result(function: Callable[..., object]) -> str:
    """A public method has the annotations of its steps: see _waiting.py."""
    inner = inspect.unwrap(function)
    if isinstance(inner, type):
        return inner.__name__
    result = inspect.signature(function).return_annotation
    if inner is function or typing.get_origin(result) is not Generator:
        return show(result)
    yielded, _, returned = typing.get_args(result)
    if items := set(show(yielded).split(" | ")) - {"Step"}:
        return "Iterator of " + " | ".join(sorted(items))
    return show(returned)


def list_parameters(name: str, parameters: list[inspect.Parameter]) -> Iterator[str]:
    required = [one for one in parameters if one.default is one.empty and not one.kind.name.startswith("VAR_")]
    yield f"{name} requires ({', '.join(one.name for one in required)})"
    for number, one in enumerate(parameters, 1):
        place = f"parameter {number}" if one.kind is one.POSITIONAL_OR_KEYWORD else one.kind.name.lower()
        value = "a function" if inspect.isfunction(one.default) else repr(one.default)
        default = "" if one.default is one.empty else f" = {value}"
        # The annotation of further keywords only lists their names for type checkers.
        kind = "object" if one.kind is one.VAR_KEYWORD else show(one.annotation)
        yield f"{name} {place} {one.name}: {kind}{default}"


def list_function(name: str, function: Callable[..., object], is_method: bool) -> Iterator[str]:
    is_async = inspect.iscoroutinefunction(function) or function.__code__.co_name == "async_loop"
    yield f"{name} returns {'async ' if is_async else ''}{show_result(function)}"
    yield from list_parameters(name, list(inspect.signature(function).parameters.values())[int(is_method) :])


def list_attributes(name: str, kind: type) -> Iterator[str]:
    for attribute, annotation in inspect.get_annotations(kind).items():
        if not attribute.startswith("_"):
            yield f"{name}.{attribute}: {show(annotation)}"
    for node in ast.walk(ast.parse(inspect.getsource(kind))):
        match node:
            case ast.AnnAssign(ast.Attribute(ast.Name("self"), attribute), written) if attribute[0] != "_":
                yield f"{name}.{attribute}: {ast.unparse(written)}"
            case ast.Attribute(ast.Name("self"), attribute, ast.Store()) if attribute[0] != "_":
                yield f"{name}.{attribute}"


def list_class(name: str, kind: type) -> Iterator[str]:
    if name in CONSTRUCTED:
        yield from list_parameters(name, list(inspect.signature(kind).parameters.values()))
    for base in kind.__mro__:
        if not base.__module__.startswith(PACKAGE):
            if base.__name__ not in ("object", "Generic", "Protocol"):
                yield f"{name} is {base.__name__}"
            continue
        yield from list_attributes(name, base)
        for member in vars(base):
            if member.startswith("_") and member not in PROTOCOLS:
                continue
            value = getattr(kind, member)
            if isinstance(value, property) and value.fget:
                yield f"{name}.{member}: {show_result(value.fget)}"
            elif inspect.isfunction(value):
                yield from list_function(f"{name}.{member}", value, is_method=True)


def list_package() -> Iterator[str]:
    """The package exports what it defines, and what it imports with `as`."""
    package = importlib.import_module(PACKAGE)
    for node in ast.parse(inspect.getsource(package)).body:
        match node:
            case ast.ImportFrom(names=imported):
                names = [one.asname for one in imported if one.asname]
            case ast.ClassDef(name=defined) | ast.FunctionDef(name=defined):
                names = [] if defined.startswith("_") else [defined]
            case _:
                names = []
        for name in names:
            value = getattr(package, name)
            yield name
            if isinstance(value, type):
                yield from list_class(name, value)
            elif inspect.isfunction(value):
                yield from list_function(name, value, is_method=False)


if __name__ == "__main__":
    sys.path.insert(0, sys.argv[1])
    print("\n".join(sorted(set(list_package()))))
