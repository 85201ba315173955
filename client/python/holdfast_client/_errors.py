"""The errors that applications see, and their translation from gRPC."""

from collections.abc import Iterable, Mapping
from typing import Literal

import grpc

from ._api import Message, enum_name, message_class, seconds

Outcome = Literal["NOT_APPLIED", "UNKNOWN", "APPLIED"]

_OUTCOMES: dict[str, Outcome] = {"NOT_APPLIED": "NOT_APPLIED", "APPLIED": "APPLIED"}
_REPEATED_CODES = ("UNAVAILABLE", "UNKNOWN", "DEADLINE_EXCEEDED", "CANCELLED")


class HoldfastError(Exception):
    """A failed call. `reason` is a name such as TOPIC_NOT_FOUND, and `outcome` says whether a write took effect.

    `retry_after` is the least pause before another attempt, in seconds. It is None if another attempt is useless.
    """

    def __init__(
        self,
        reason: str,
        outcome: Outcome,
        message: str,
        retry_after: float | None = None,
        details: Mapping[str, str] | None = None,
    ) -> None:
        super().__init__(reason, outcome, message)
        self.reason = reason
        self.outcome: Outcome = outcome
        self.message = message
        self.retry_after = retry_after
        self.details = dict(details or {})

    def __str__(self) -> str:
        return f"{self.message} ({self.reason}, outcome {self.outcome})"


def with_outcome(error: HoldfastError, outcome: Outcome) -> HoldfastError:
    return HoldfastError(error.reason, outcome, error.message, error.retry_after, error.details)


def timeout_error(cause: str, outcome: Outcome) -> HoldfastError:
    return HoldfastError("DEADLINE_EXPIRED", outcome, cause, 0)


def closed_error(outcome: Outcome = "NOT_APPLIED") -> HoldfastError:
    return HoldfastError("CLOSED", outcome, "open a new one: this object is closed, or is from before a fork")


def item_error(error: Message) -> HoldfastError:
    reason = enum_name("ErrorReason", error.reason).removeprefix("ERROR_REASON_") or "OTHER"
    outcome = _OUTCOMES.get(enum_name("WriteOutcome", error.outcome).removeprefix("WRITE_OUTCOME_"), "UNKNOWN")
    retry_after = seconds(error.retry_after) if error.HasField("retry_after") else None
    return HoldfastError(reason, outcome, error.message, retry_after, error.metadata)


def raise_item_errors(results: Iterable[Message]) -> None:
    for result in results:
        if result.HasField("error"):
            raise item_error(result.error)


def call_error(failure: grpc.RpcError, address: str) -> HoldfastError:
    """Only an error that a node has written has `details`."""
    code, text = failure.code().name, failure.details() or ""
    status = next(
        (value for name, value in failure.trailing_metadata() or () if name == "grpc-status-details-bin"), b""
    )
    details = {
        name: message_class(name, "google.rpc").FromString(detail.value)
        for detail in message_class("Status", "google.rpc").FromString(status).details
        if (name := detail.type_url.rpartition("/google.rpc.")[2]) in ("ErrorInfo", "RetryInfo")
    }
    retry_after = 0.0 if code in _REPEATED_CODES else None
    if retry := details.get("RetryInfo"):
        retry_after = seconds(retry.retry_delay)
    if info := details.get("ErrorInfo"):
        outcome = _OUTCOMES.get(info.metadata["outcome"], "UNKNOWN")
        return HoldfastError(info.reason, outcome, text, retry_after, info.metadata)
    if code == "UNIMPLEMENTED":
        return HoldfastError(code, "NOT_APPLIED", f"upgrade the node at {address}: {text}")
    if code == "RESOURCE_EXHAUSTED" and "exceeds maximum size" in text:
        return HoldfastError("RECORD_TOO_LARGE", "NOT_APPLIED", f"send a smaller record: {text}")
    reason = "DEADLINE_EXPIRED" if code == "DEADLINE_EXCEEDED" else "UNAVAILABLE" if code in _REPEATED_CODES else code
    if text.startswith("failed to connect to all addresses"):
        return HoldfastError(reason, "NOT_APPLIED", f"check {address}, and the certificates: {text}", retry_after)
    cause = "it has stopped answering" if code == "CANCELLED" else text
    return HoldfastError(reason, "UNKNOWN", f"check the node at {address}: {cause}", retry_after)
