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
        causes = _causes(leaves)
        postponement = {"retry_after": f"{max(delays)}s"}
        return postponement | {"error": _reason(causes)} if causes else postponement
    return {"error": _reason(leaves), "park": all(isinstance(leaf, Park) for leaf in leaves)}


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


def _causes(errors: list[BaseException]) -> list[BaseException]:
    """Return the exceptions that the given ones were chained to with "raise ... from error"."""
    return [leaf for error in errors if error.__cause__ is not None for leaf in _leaves(error.__cause__)]


def _reason(errors: list[BaseException]) -> str:
    """Return a text that the program accepts, whatever the errors say. The errors come first, and then their causes."""
    levels = []
    seen: set[int] = set()  # a chain of causes can be circular
    while errors:
        texts = dict.fromkeys("".join(traceback.format_exception_only(error)).strip() for error in errors)
        levels.append("; ".join(texts))
        seen.update(map(id, errors))
        errors = [cause for cause in _causes(errors) if id(cause) not in seen]
    return "; caused by ".join(levels)[:MAX_REASON].encode(errors="replace").decode()
