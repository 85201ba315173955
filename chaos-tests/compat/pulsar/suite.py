"""Runs each named test in a process of its own, because a test can wait forever. Writes a log for each."""

import multiprocessing
import os
import sys
import unittest

SECONDS_MAX = 90


def run(name, test):
    with open(f"{name}.log", "w") as log:
        os.dup2(log.fileno(), 1)
        os.dup2(log.fileno(), 2)
    result = unittest.TextTestRunner().run(test)
    sys.exit(0 if result.wasSuccessful() and result.testsRun and not result.skipped else 1)


def passes(name):
    test = unittest.defaultTestLoader.loadTestsFromName(name)
    process = multiprocessing.get_context("fork").Process(target=run, args=(name, test))
    process.start()
    process.join(SECONDS_MAX)
    status = process.exitcode
    process.kill()
    print({0: "passed", None: "TIMEOUT"}.get(status, "FAILED"), name, flush=True)
    return status == 0


results = [passes(name) for name in sys.argv[1:]]
print(f"{sum(results)} of {len(results)} passed. The logs are in {os.getcwd()}.")
sys.exit(0 if all(results) else 1)
