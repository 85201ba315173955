"""Reads the contexts of the command line, which are a file of Java properties."""

import codecs
import os
import re
from pathlib import Path

_FILE_BYTES_MAX = 1 << 20
_ENTRY = re.compile(r"^[ \t]*(?![#!])((?:\\.|[^\s:=\\])+)[ \t]*[:=]?[ \t]*((?:\\.|[^\n\\])*)", re.MULTILINE | re.DOTALL)
_ESCAPE = re.compile(r"\\(?:u([0-9a-fA-F]{4})|\n[ \t]*|(.))")
_CONTROLS = {"t": "\t", "n": "\n", "r": "\r", "f": "\f"}


def read_text(file: Path) -> str:
    """Takes UTF-8, UTF-16 with a byte order mark, and all line ends."""
    try:
        with file.open("rb") as stream:
            data = stream.read(_FILE_BYTES_MAX + 1)
        if len(data) > _FILE_BYTES_MAX:
            raise ValueError("it has more than 1 MiB")
        text = data.decode("utf-16" if data.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)) else "utf-8")
    except (OSError, ValueError) as error:
        raise ValueError(f"cannot read {file}: {error}") from error
    return re.sub(r"\r\n?", "\n", text).replace("\ufeff", "")


def read_context(name: str | None) -> dict[str, str]:
    """The address, certificates and user of a context. Without a name, those of the current one, if there is one."""
    home = os.environ.get("XDG_CONFIG_HOME", "").strip() or os.path.expanduser("~/.config")
    file = Path(home, "holdfast", "contexts.properties")
    text = read_text(file) if os.path.exists(file) else ""
    entries = {_unescape(key): _unescape(value).rstrip() for key, value in _ENTRY.findall(text)}
    name = name or entries.get("current")
    if name is None:
        return {}
    if f"{name}.address" not in entries:
        raise ValueError(f"there is no context {name!r}: see holdfast context list")
    return {part: entries.get(f"{name}.{part}", "") for part in ("address", "certificates", "user")}


def _unescape(text: str) -> str:
    return _ESCAPE.sub(lambda found: chr(int(found[1], 16)) if found[1] else _CONTROLS.get(found[2], found[2]), text)
