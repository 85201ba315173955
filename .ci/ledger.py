"""Remembers when each long test class has passed, and chooses the classes of the next run."""

from dataclasses import dataclass
from pathlib import Path

from classes import TestClass

FILE = Path(".ci/ledger.txt")
HEADER = "# Written by .ci/run: class, seconds of processor time, last run, digest of the source that has passed.\n"

# Seconds of processor time in one run, besides the build, the lint and the short tests.
BUDGET = 1_500
# Each class runs at least once in this many runs. With fewer, a slow machine comes too near the 90 minutes of CI.
ROTATION = 6
NEW_CLASS_COST = 20

# These stand in the place of the digest.
FAILED = "failed"
REPEATED = "repeated"


@dataclass(frozen=True)
class Entry:
    cost: int
    run: int
    digest: str


class Ledger:
    def __init__(self, classes: list[TestClass]) -> None:
        self.classes = [one for one in classes if not one.is_short]
        self._entries: dict[str, Entry] = {}
        for line in FILE.read_text(encoding="utf-8").splitlines() if FILE.exists() else []:
            if line and not line.startswith("#"):
                name, cost, run, digest = line.split()
                self._entries[name] = Entry(int(cost), int(run), digest)
        self.last_run = max((entry.run for entry in self._entries.values()), default=0)

    def entry(self, one: TestClass) -> Entry:
        return self._entries.get(one.name, Entry(NEW_CLASS_COST, 0, ""))

    def choose(self) -> dict[TestClass, str]:
        """The classes of the next run, each with the reason."""
        chosen = {one: reason for one in self.classes if (reason := self._reason(one))}
        taking_turns = [one for one in self.classes if not one.checks_loss]
        budget = BUDGET - self.cost(list(chosen))
        # With less than its share in each run, all that is left would be due at once in the last.
        share = self.cost(taking_turns) / ROTATION
        for one in sorted(taking_turns, key=self._turn):
            cost = self.entry(one).cost
            if one not in chosen:
                if share <= 0 and cost > budget and self.entry(one).run + ROTATION > self.last_run + 1:
                    continue
                chosen[one] = "its turn"
                budget -= cost
            share -= cost
        return chosen

    def _reason(self, one: TestClass) -> str:
        digest = self.entry(one).digest
        if digest in (FAILED, REPEATED):
            return digest
        if digest != one.digest:
            return "changed"
        return "checks loss" if one.checks_loss else ""

    def _turn(self, one: TestClass) -> tuple[int, str]:
        """The digest mixes the subjects among classes of the same age."""
        return self.entry(one).run, one.digest

    def cost(self, classes: list[TestClass]) -> int:
        return sum(self.entry(one).cost for one in classes)

    def record(self, one: TestClass, run: int, digest: str, cost: float | None) -> None:
        self._entries[one.name] = Entry(self.entry(one).cost if cost is None else max(1, round(cost)), run, digest)

    def write(self) -> None:
        """Leaves out the classes that are gone."""
        known = sorted((one.name, self._entries[one.name]) for one in self.classes if one.name in self._entries)
        lines = [f"{name} {entry.cost} {entry.run} {entry.digest}\n" for name, entry in known]
        FILE.write_text(HEADER + "".join(lines), encoding="utf-8")
