"""Finds the test classes in the sources."""

import hashlib
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

SOURCES = "/src/test/java/"
ON_SHARED_ENGINE = "@shared"

_HAS_TESTS = re.compile(
    r"^ *@(Test|ParameterizedTest|RepeatedTest|TestFactory)\b|^(public )?class \w+(Test|IT) extends ", re.MULTILINE
)
_IS_ABSTRACT = re.compile(r"^(public )?(abstract class|interface) ", re.MULTILINE)
_PARENT = re.compile(r"^(?:\w+ )*class \w+ extends (\w+)", re.MULTILINE)
_TAG = re.compile(r'^@Tag\("([\w-]+)"\)', re.MULTILINE)


@dataclass(frozen=True)
class TestClass:
    """A class on one engine. One with the tag both-engines counts twice."""

    source: str
    tags: frozenset[str]
    digest: str
    on_shared_engine: bool

    @property
    def module(self) -> str:
        return self.source.partition(SOURCES)[0]

    @property
    def file(self) -> str:
        """Its path below the folder of the module's sources."""
        return self.source.partition(SOURCES)[2]

    @property
    def name(self) -> str:
        return name_of(self.module, self.file.removesuffix(".java").replace("/", "."), self.on_shared_engine)

    @property
    def is_integration_test(self) -> bool:
        return self.file.endswith("IT.java")

    @property
    def is_short(self) -> bool:
        """Whether the README's test command runs it."""
        if self.is_integration_test:
            return "smoke" in self.tags and not self.on_shared_engine
        return "ci" not in self.tags

    @property
    def checks_loss(self) -> bool:
        return "loss" in self.tags


def name_of(module: str, java_name: str, on_shared_engine: bool) -> str:
    """The name in the ledger and on the console. A nested class has that of its outer class."""
    outer = java_name.partition("$")[0].removeprefix("io.holdfast.")
    return f"{module}:{outer}{ON_SHARED_ENGINE if on_shared_engine else ''}"


def find() -> list[TestClass]:
    """All that CI can run, also in files that git does not know yet."""
    listing = ["git", "ls-files", "--cached", "--others", "--exclude-standard", f"*{SOURCES}*.java"]
    sources = sorted(set(subprocess.check_output(listing, text=True).splitlines()))
    texts = {source: Path(source).read_text(encoding="utf-8") for source in sources if Path(source).exists()}
    found = []
    for source, text in texts.items():
        tags = _tags(source, texts)
        if _HAS_TESTS.search(text) and not _IS_ABSTRACT.search(text) and not tags & {"tool", "docker"}:
            digest = hashlib.sha256(text.encode()).hexdigest()[:8]
            found.append(TestClass(source, tags, digest, on_shared_engine=False))
            if "both-engines" in tags and source.endswith("IT.java"):
                found.append(TestClass(source, tags, digest, on_shared_engine=True))
    return found


def _tags(source: str, texts: dict[str, str]) -> frozenset[str]:
    """With those that it inherits from a class in its package."""
    text = texts.get(source, "")
    parent = _PARENT.search(text)
    inherited = _tags(Path(source).with_stem(parent[1]).as_posix(), texts) if parent else frozenset()
    return inherited | frozenset(_TAG.findall(text))
