#!/usr/bin/env python3
"""Prints the features and the public items of the crate rpp-p3 in the current directory.

`.ci/rust api` compares the output with cmd/tools/compat/public/rust.txt. The declarations come from
rustdoc's HTML, because its JSON needs nightly Rust.
"""

import html
import json
import re
import shutil
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

DECLARATION = re.compile(
    r'<pre class="rust item-decl">(?P<item>.*?)</pre>'
    r'|<h3 class="code-header">(?P<parent>.*?)</h3>'  # an impl block or a variant
    r'|<h4 class="code-header">(?P<member>.*?)</h4>'
    r'|<span id="(?:structfield|variant\.\w+\.field)\..*?<code>(?P<field>.*?)</code>',
    re.DOTALL,
)
STABLE_AUTO_TRAIT = re.compile(r" (Send|Sync|Unpin|UnwindSafe|RefUnwindSafe) for ")
TRAIT_IMPL = re.compile(r"impl.* for \w")


def cargo(arguments):
    return subprocess.check_output(["cargo", "--quiet", "--locked", *arguments.split()])


def features(package):
    """Yields each feature with the features and the release of Plonky3 that it selects."""
    plonky3 = {f"dep:{d['rename']}": d["req"] for d in package["dependencies"] if d["name"].startswith("p3-")}
    for feature, members in package["features"].items():
        selected = {member for member in members if member in package["features"]}
        selected |= {"Plonky3 " + re.search(r"\d+\.\d+", plonky3[m])[0] for m in members if m in plonky3}
        yield f"feature {feature}: [{', '.join(sorted(selected))}]"


def plain(markup):
    """Returns the text of a declaration, whether or not rustdoc has wrapped its lines."""
    text = html.unescape(re.sub(r"<[^>]*>", "", re.sub(r"</?div", " <div", markup)))
    text = " ".join(text.split()).replace("( ", "(").replace(", )", ")").removesuffix(",")
    # Such a type may grow, and each of its variants and fields has its own line.
    return text.split(" {")[0] if text.startswith("#[non_exhaustive]") else text


def declarations(page):
    """Yields the kind and the text of each declaration. It omits what depends on the compiler's version."""
    written, _, automatic = page.split('id="blanket-implementations"')[0].partition('id="synthetic-implementations"')
    parent = ""
    for match in DECLARATION.finditer(written):
        kind = match.lastgroup
        text = plain(match[kind])
        if kind == "parent":
            parent = f"{text}: "
            yield kind, text
        elif not TRAIT_IMPL.match(parent) or text.startswith("type "):
            yield kind, parent + text
    for match in DECLARATION.finditer(automatic):
        text = plain(match[match.lastgroup])
        if STABLE_AUTO_TRAIT.search(text):
            yield match.lastgroup, text.split(" where ")[0]


def main():
    metadata = json.loads(cargo("metadata --no-deps --format-version 1"))
    pages = Path(metadata["target_directory"], "doc", "rpp_p3")
    builds = defaultdict(list)
    # Plonky3's bounds on an AIR differ between the two builds.
    for build, assertions in ("debug", "on"), ("release", "off"):
        shutil.rmtree(pages, ignore_errors=True)
        cargo(f"rustdoc -p rpp-p3 --lib --all-features -- -C debug-assertions={assertions}")
        unseen = set(DECLARATION.groupindex)
        for path in sorted(pages.rglob("*.html")):
            module = "/".join(path.relative_to(pages).parts[:-1]) or "root"
            for kind, text in declarations(path.read_text(encoding="utf-8")):
                unseen.discard(kind)
                builds[module, f"{path.stem.split('.')[-1]}: {text}"].append(build)
        if unseen:
            sys.exit(f"rust_api: rustdoc's HTML has no {min(unseen)}. Adapt DECLARATION to this version of rustdoc.")

    modules = defaultdict(list)
    for (module, declaration), found in builds.items():
        modules[declaration].append(module if len(set(found)) == 2 else f"{module} in {found[0]} builds")
    for feature in sorted(features(next(p for p in metadata["packages"] if p["name"] == "rpp-p3"))):
        print(feature)
    for declaration in sorted(modules):
        print(f"{declaration} [{', '.join(sorted(modules[declaration]))}]")


if __name__ == "__main__":
    main()
