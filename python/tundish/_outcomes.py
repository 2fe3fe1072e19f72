"""Decides what the exception of a handler means for its job."""

from __future__ import annotations

import sys
import traceback
from typing import Any

from ._handlers import Park, RetryAfter

MAX_REASON = 2000  # characters, which is more than the program keeps


def result_of(error: BaseException | None) -> dict[str, Any]:
    """Return the parameters that finish a job. A group is judged by the exceptions inside it (PY-7.13)."""
    if error is None:
        return {}
    leaves = _leaves(error)
    delays = [leaf._seconds for leaf in leaves if isinstance(leaf, RetryAfter)]
    if len(delays) == len(leaves):
        causes = _causes(error)
        postponement = {"retry_after": f"{max(delays)}s"}
        return postponement | {"error": _reason(causes)} if causes else postponement
    return {"error": _reason([error]), "park": all(isinstance(leaf, Park) for leaf in leaves)}


def is_failure(error: BaseException) -> bool:
    """Report whether a handler has failed, as opposed to being cancelled, or asking to park or postpone its job."""
    leaves = _leaves(error)
    harmless: list[type[BaseException]] = [Park, RetryAfter]
    if cancelled := getattr(sys.modules.get("asyncio"), "CancelledError", None):  # no task exists before its import
        harmless.append(cancelled)
    return not any(all(isinstance(leaf, kind) for leaf in leaves) for kind in harmless)


def _leaves(error: Any) -> list[BaseException]:
    """Return the exceptions inside a group, at any depth, or the exception itself if it is not a group."""
    # Python 3.10 lacks the class, but anyio and trio raise a backport with the same name there.
    if not any(kind.__name__ == "BaseExceptionGroup" for kind in type(error).__mro__):
        return [error]
    return [leaf for inner in error.exceptions for leaf in _leaves(inner)]


def _causes(error: BaseException) -> list[BaseException]:
    """Return what "raise ... from" has chained to an exception, or to a group and the exceptions inside it."""
    inner = [leaf for leaf in _leaves(error) if leaf is not error]
    return [each.__cause__ for each in [*inner, error] if each.__cause__ is not None]


def _reason(errors: list[BaseException]) -> str:
    """Return a text that the program accepts, whatever the errors say. The errors come first, and then their causes."""
    levels = []
    seen: set[int] = set()  # a chain of causes can be circular
    while errors:
        leaves = [leaf for error in errors for leaf in _leaves(error)]
        texts = dict.fromkeys("".join(traceback.format_exception_only(leaf)).strip() for leaf in leaves)
        levels.append("; ".join(texts))
        seen.update(map(id, errors + leaves))
        errors = [cause for error in errors for cause in _causes(error) if id(cause) not in seen]
    return "; caused by ".join(levels)[:MAX_REASON].encode(errors="replace").decode()
