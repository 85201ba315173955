"""Reads what a build has written about its test classes."""

import re
import shutil
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from classes import name_of

_LAST_LINES = 60
_SEED_LINES = 20
_LINE_LENGTH = 400


class Verdict(Enum):
    """From the best to the worst."""

    MISSING = "did not run"
    PASSED = "passed"
    SKIPPED = "SKIPPED a test"
    FAILED = "FAILED"


@dataclass(frozen=True)
class Report:
    verdict: Verdict
    cost: float | None = None
    output: Path | None = None

    def excerpt(self) -> str:
        """The seeds and the last lines of the output, because CI keeps only the console."""
        if self.output is None or not self.output.exists():
            return ""
        lines = self.output.read_text(encoding="utf-8", errors="replace").splitlines()
        seeds = [line for line in lines if re.search(r"\bseed\b", line)][:_SEED_LINES]
        last = [line for line in lines if not line.lstrip().startswith("at ")][-_LAST_LINES:]
        return "\n".join([f"==> {self.output}", *(line[:_LINE_LENGTH] for line in seeds + last)])


def keep(report: Report, folder: Path) -> None:
    """A repeat would overwrite the output."""
    if report.output is not None and report.output.exists():
        folder.mkdir(parents=True, exist_ok=True)
        shutil.copy(report.output, folder / f"{report.output.parent.name}-{report.output.name}")


def delete(modules: set[str]) -> None:
    for module in modules:
        for file in _files(module):
            file.unlink()


def read(modules: set[str]) -> dict[str, Report]:
    """By the name of the class. Of several reports for a class, the worst counts."""
    reports = [_read(module, file) for module in modules for file in _files(module)]
    return dict(sorted(reports, key=lambda named: list(Verdict).index(named[1].verdict)))


def _files(module: str) -> list[Path]:
    return list(Path(module, "target").glob("*-reports/TEST-*.xml"))


def _read(module: str, file: Path) -> tuple[str, Report]:
    java_name = file.stem.removeprefix("TEST-")
    on_shared_engine = file.parent.name == "shared-engine-reports"
    # The class ProcessorTimes writes this file.
    times = Path(module, "target/processor-time", java_name + ("-shared" if on_shared_engine else ""))
    cost = float(times.read_text(encoding="utf-8").split()[0]) if times.exists() else None
    report = Report(_verdict(file), cost, file.with_name(java_name + "-output.txt"))
    return name_of(module, java_name, on_shared_engine), report


def _verdict(file: Path) -> Verdict:
    """A parser would refuse the report of a test that has printed a character which XML does not permit."""
    markup = re.sub(r"<!\[CDATA\[.*?]]>", "", file.read_text(encoding="latin-1"), flags=re.DOTALL)
    elements = set(re.findall(r"<(/?\w+)", markup))
    if elements & {"failure", "error"} or "/testsuite" not in elements:
        return Verdict.FAILED
    if "skipped" in elements:
        return Verdict.SKIPPED
    return Verdict.PASSED if "testcase" in elements else Verdict.MISSING
