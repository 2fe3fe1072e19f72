from __future__ import annotations

from typing import Any


class Error(Exception):
    """What tundish refused or could not do. code names the kind, such as "busy" or "unknown"."""

    def __init__(self, text: str, code: str = "failed") -> None:
        super().__init__(text)
        self.code = code


class Invalid(Error, ValueError):
    """An argument or a payload is not valid."""


class NotFound(Error):
    """There is no such item, subscription or message."""


class Leased(Error):
    """Somebody else has the item: leave it to them.

    until is when the owner's lease ends, in Unix seconds. It is None if the owner has acked the
    item; at is when that was.
    """

    def __init__(self, text: str, owner: str, until: int | None, at: int | None) -> None:
        super().__init__(text, "claimed")
        self.owner, self.until, self.at = owner, until, at

    def __reduce__(self) -> tuple[Any, ...]:
        return Leased, (self.args[0], self.owner, self.until, self.at)


class TooLate(Error):
    """The job cannot be cancelled, because it is running or has finished."""


class Gone(Exception):
    """The child ended before it answered. begun says that it may have got the request."""

    def __init__(self, text: str, begun: bool) -> None:
        super().__init__(text)
        self.begun = begun


def from_answer(error: dict[str, Any]) -> Error:
    """Make the exception of an error that the program answered."""
    text, data = str(error.get("message", "")), error.get("data") or {}
    code = str(data.get("code", "invalid"))  # an error of the protocol has no data
    if code == "claimed":
        return Leased(text, str(data.get("owner", "")), data.get("until"), data.get("at"))
    return {"invalid": Invalid, "not_found": NotFound}.get(code, Error)(text, code)
