#!/usr/bin/env python3
"""Prints the features and the public API of the crate rpp-p3 in the current directory.

Each line is one declaration. `.ci/rust compat` requires every line of a release to be printed for
the source tree too. The declarations come from rustdoc's HTML, because its JSON needs nightly Rust.
"""

import html
import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

DECLARATION = re.compile(
    r'<pre class="rust item-decl">(?P<item>.*?)</pre>'
    r'|<h3 class="code-header">(?P<parent>.*?)</h3>'  # an impl block or a variant
    r'|<h4 class="code-header">(?P<member>.*?)</h4>'
    r'|<span id="(?:structfield|variant\.\w+\.field)\..*?<code>(?P<field>.*?)</code>',
    re.DOTALL,
)


def cargo(arguments):
    return subprocess.check_output(["cargo", "--quiet", "--locked", *arguments.split()])


def print_features(package):
    """Prints each feature with the features and the release of Plonky3 that it selects."""
    plonky3 = {f"dep:{d['rename']}": d["req"] for d in package["dependencies"] if d["name"].startswith("p3-")}
    for feature, members in package["features"].items():
        print(f"feature {feature}")
        for member in members:
            if member in plonky3:
                print(f"feature {feature}: {member}", re.search(r"\d+\.\d+", plonky3[member])[0])
            elif member in package["features"]:
                print(f"feature {feature}: {member}")


def declarations(page):
    """Yields the kind and the text of each declaration, including those of auto traits."""
    parent = ""
    for match in DECLARATION.finditer(page.split('id="blanket-implementations"')[0]):
        kind = match.lastgroup
        text = html.unescape(re.sub(r"<[^>]*>", "", re.sub(r"</?div", " <div", match[kind])))
        text = " ".join(text.split())
        if text.startswith("#[non_exhaustive]"):
            # The type may grow, and each of its variants and fields has its own line.
            text = text.split(" {")[0]
        if kind == "parent":
            parent = f"{text}: "
        yield kind, text if kind == "parent" else parent + text


def main():
    metadata = json.loads(cargo("metadata --no-deps --format-version 1"))
    print_features(next(p for p in metadata["packages"] if p["name"] == "rpp-p3"))
    pages = Path(metadata["target_directory"], "doc", "rpp_p3")
    # Plonky3's bounds on an AIR differ between the two builds.
    for build, assertions in ("debug", "on"), ("release", "off"):
        shutil.rmtree(pages, ignore_errors=True)
        cargo(f"rustdoc -p rpp-p3 --lib --all-features -- -C debug-assertions={assertions}")
        unseen = set(DECLARATION.groupindex)
        for path in sorted(pages.rglob("*.html")):
            for kind, text in declarations(path.read_text(encoding="utf-8")):
                unseen.discard(kind)
                print(f"{build} {path.relative_to(pages).with_suffix('')}: {text}")
        if unseen:
            sys.exit(f"rust_api: rustdoc's HTML has no {min(unseen)}. Adapt DECLARATION to this version of rustdoc.")


if __name__ == "__main__":
    main()
