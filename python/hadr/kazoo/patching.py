"""Replaces attributes of other modules."""

from types import FunctionType, MethodType


def replace(target: object, **attributes: object) -> None:
    for name, value in attributes.items():
        setattr(target, name, value)


def replace_builtins(target: object, **functions: object) -> None:
    """Replaces functions written in C, which do not become methods when a class stores them.

    Programs rely on that, as in `converter = time.gmtime` in a `logging.Formatter`.
    """
    for name, function in functions.items():
        is_bindable = isinstance(function, FunctionType)
        setattr(target, name, MethodType(_call, function) if is_bindable else function)


def _call(function: FunctionType, /, *args: object, **kwargs: object) -> object:
    return function(*args, **kwargs)
