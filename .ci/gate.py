"""Runs the test classes that .ci/run asks for, repeats a few that fail, and updates the ledger."""

import os
import signal
import subprocess
import sys
from collections import Counter
from pathlib import Path

import classes
import ledger
import reports
from classes import TestClass
from ledger import Ledger
from reports import Report, Verdict

REPEATS_MAX = 3
FIRST_TRIES = Path("target/ci/first-tries")
HINTS = {
    Verdict.SKIPPED: "Install what it needs in .ci/install.",
    Verdict.MISSING: "It needs a test without the tag slow, and a name that ends in Test or IT.",
}


def main(words: list[str]) -> int:
    known = classes.find()
    book = Ledger(known)
    run = book.last_run + 1
    if words == ["list"]:
        show(book)
        return 0
    if words == ["all"]:
        chosen = known
    elif words:
        run = book.last_run  # it is no turn of the rotation
        chosen = [one for one in known if any(word.lower() in one.name.lower() for word in words)]
        if not chosen:
            print(
                "usage: .ci/run [all | list | WORD...]. No class has one of these words in its name.", file=sys.stderr
            )
            return 2
    else:
        reasons = book.choose()
        chosen = [one for one in known if one.is_short or one in reasons]
        counts = ", ".join(f"{reason}: {count}" for reason, count in Counter(reasons.values()).items())
        print(f"Runs the short tests, and {len(reasons)} of the {len(book.classes)} other classes ({counts}).")

    is_built, first = build(known, chosen)
    if not is_built:
        print("The build has FAILED, so nothing is repeated, and the ledger stays as it is.")
        return 1
    second = {one.name: repeat(known, one, first[one.name]) for one in repeatable(chosen, first)}
    for one in chosen:
        digest = one.digest
        if first[one.name].verdict != Verdict.PASSED:
            digest = ledger.REPEATED if second.get(one.name) == Verdict.PASSED else ledger.FAILED
        book.record(one, run, digest, first[one.name].cost)
    book.write()
    return 0 if summarize(first, second) else 1


def show(book: Ledger) -> None:
    reasons = book.choose()
    print(f"{'seconds':>7} {'runs ago':>8}  {'next run':<11}  class")
    for one in sorted(book.classes, key=lambda one: -book.entry(one).cost):
        entry = book.entry(one)
        print(f"{entry.cost:7} {book.last_run + 1 - entry.run:8}  {reasons.get(one, ''):<11}  {one.name}")
    print(f"The next run takes {book.cost(list(reasons))} of {book.cost(book.classes)} seconds of processor time.")


def build(known: list[TestClass], chosen: list[TestClass], *options: str) -> tuple[bool, dict[str, Report]]:
    """Returns whether all but the tests has passed, and a report for each class that was chosen or has failed.

    One build runs all classes, because each new JVM loads and compiles the same code again.
    """
    others = set(known) - set(chosen)
    on_ratis = exclude("excluded.txt", [one for one in others if not one.on_shared_engine])
    on_shared_engine = exclude("excluded-shared.txt", [one for one in others if one.on_shared_engine])
    modules = {one.module for one in known}
    reports.delete(modules)
    command = [
        "./mvnw",
        "verify",
        "-Dspotless.check.skip",  # the lint checks the format
        "-Dmaven.test.failure.ignore",
        f"-Dsurefire.excludesFile={on_ratis}",
        f"-Dfailsafe.excludesFile={on_ratis}",
        f"-Dshared-engine.excludesFile={on_shared_engine}",
        *options,
    ]
    # These turn on the profiles ci and lint-new.
    environment = {**os.environ, "CI": "true", "UNLINTED_TESTS": "|".join(tests_older_than_lint())}
    sys.stdout.flush()
    is_built = subprocess.run(command, env=environment, check=False).returncode == 0
    found = reports.read(modules)
    # Maven ignores failures, so one also counts in a class that classes.find() has missed.
    results = {name: report for name, report in found.items() if report.verdict == Verdict.FAILED}
    results.update({one.name: found.get(one.name, Report(Verdict.MISSING)) for one in chosen})
    for report in results.values():
        if report.verdict == Verdict.FAILED:
            print(report.excerpt())
    return is_built, results


def tests_older_than_lint() -> list[str]:
    pattern = "*/src/test/*.java"
    tests = subprocess.check_output(["git", "ls-files", pattern], text=True).split()
    new = subprocess.check_output([".ci/new-files", pattern], text=True).split()
    return sorted(set(tests) - set(new))


def exclude(name: str, excluded: list[TestClass]) -> Path:
    file = Path("target/ci", name).resolve()
    file.parent.mkdir(parents=True, exist_ok=True)
    # The first line is Maven's default, which the file replaces.
    file.write_text("\n".join(["**/*$*", *sorted(one.file for one in excluded)]) + "\n", encoding="utf-8")
    return file


def repeatable(chosen: list[TestClass], first: dict[str, Report]) -> list[TestClass]:
    """The classes that have failed, if their repeats can make the run pass. A loss that is rare is still a loss."""
    bad = [name for name, report in first.items() if report.verdict != Verdict.PASSED]
    failed = [one for one in chosen if first[one.name].verdict == Verdict.FAILED and not one.checks_loss]
    return failed if len(failed) == len(bad) <= REPEATS_MAX else []


def repeat(known: list[TestClass], one: TestClass, first: Report) -> Verdict:
    reports.keep(first, FIRST_TRIES)
    print(f"Repeats {one.name} alone.")
    is_built, results = build(known, [one], "-pl", one.module, "-am")
    return results[one.name].verdict if is_built else Verdict.FAILED


def summarize(first: dict[str, Report], second: dict[str, Verdict]) -> bool:
    """Returns whether the run has passed."""
    bad = {name: report.verdict for name, report in sorted(first.items()) if report.verdict != Verdict.PASSED}
    print(f"{len(first) - len(bad)} of {len(first)} classes passed at once. Commit {ledger.FILE}.")
    for name, verdict in bad.items():
        if name in second:
            print(f"{name} {verdict.value}, and then {second[name].value} alone. Find the cause in {FIRST_TRIES}.")
        else:
            print(f"{name} {verdict.value}. {HINTS.get(verdict, 'It was not repeated.')}")
    return all(second.get(name) == Verdict.PASSED for name in bad)


if __name__ == "__main__":
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # for `.ci/run list | head`
    sys.exit(main(sys.argv[1:]))
