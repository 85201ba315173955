"""Sends and commits the transactions of one transactional id: TransactionService. One thread at a time calls it."""

import math
from collections.abc import Sequence
from contextlib import suppress
from time import monotonic
from typing import Literal

from ._api import Message, encode, message_class
from ._cluster import Cluster
from ._errors import HoldfastError, raise_item_errors, with_outcome
from ._inputs import ConsumedRecords, LeasedJob
from ._link import ATTEMPT_SECONDS, TRANSACTION_ENDS, Link


def can_continue_after(error: HoldfastError) -> bool:
    """Whether the next transaction can succeed."""
    lost = ("OWNERSHIP_LOST", "MEMBER_FENCED", "LEASE_LOST", *TRANSACTION_ENDS)
    return error.reason != "PRODUCER_FENCED" and (error.reason in lost or error.retry_after is not None)


class Coordinator:
    def __init__(self, cluster: Cluster, id: str, timeout: float) -> None:
        self.link, self._timeout = Link(cluster), timeout
        self._opening = encode("OpenTransactionalIdRequest", id=id, timeout=timeout)
        self._ref: Message = None
        self._due: Literal["open", "abort"] | None = "open"  # before the next transaction
        self._fenced: HoldfastError | None = None

    def prepare(self, deadline: float) -> None:
        """Gets the ref for the next transaction."""
        if self._due == "abort" and not self._fenced:
            try:
                self._ask("AbortTransaction", b"", deadline)
            except HoldfastError as error:
                if error.reason not in TRANSACTION_ENDS:
                    raise
                self._due = "open"
        if self._due == "open" and not self._fenced:
            self._ask("OpenTransactionalId", self._opening, deadline)
        if self._fenced:
            raise with_outcome(self._fenced, "NOT_APPLIED")

    def commit(self, publishes: Sequence[bytes], inputs: Sequence[ConsumedRecords | LeasedJob]) -> None:
        """The outcome of an error is that of the whole transaction."""
        deadline = monotonic() + self._timeout
        while True:
            has_settled = False
            try:
                self.prepare(deadline)
                # A repeated publish would store its records twice, so each failure from here on needs an abort.
                requests = [(one.method, one.request()) for one in inputs]
                self._due = "abort"
                for method, request in [("LogService/Publish", publish) for publish in publishes] + requests:
                    has_settled |= method == LeasedJob.method
                    raise_item_errors(self.link.call(method, self._with_ref(method, request), ATTEMPT_SECONDS).results)
                break
            except HoldfastError as error:
                if error.retry_after is not None:
                    self.link.fail_over(error)
                with suppress(HoldfastError):  # the next transaction repeats the abort
                    self.prepare(deadline)
                is_temporary = error.retry_after is not None or error.reason in TRANSACTION_ENDS
                if self._fenced or not is_temporary or has_settled or monotonic() >= deadline:
                    raise with_outcome(self._fenced or error, "NOT_APPLIED") from None
        try:
            self._ask("CommitTransaction", b"", math.inf)
        except HoldfastError as error:
            if error.outcome != "APPLIED":
                raise

    def _ask(self, name: str, request: bytes, deadline: float) -> None:
        method = f"TransactionService/{name}"
        request = self._with_ref(method, request)
        try:
            response = self.link.repeat(
                lambda: self.link.call(method, request, min(deadline - monotonic(), ATTEMPT_SECONDS)),
                "repeatable",
                lambda: monotonic() >= deadline,
            )
        except HoldfastError as error:
            if error.reason == "PRODUCER_FENCED":
                self._fenced = error
            raise
        self._ref, self._due = response.transaction if name == "OpenTransactionalId" else response.next, None

    def _with_ref(self, method: str, request: bytes) -> bytes:
        name = method.partition("/")[2]
        # With `current`, an instance does not fence its successor.
        fields = {"current" if name == "OpenTransactionalId" else "transaction": self._ref}
        return request + bytes(message_class(f"{name}Request")(**fields).SerializeToString())
