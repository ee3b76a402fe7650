#!/usr/bin/env python3
"""Check the summaries of simnet runs against the limits in docs/chain/simnet.md.

The checks, flags and exit codes are those of `simnet analyze`, but this script needs no Go
toolchain. A check also fails if a figure that it needs is missing.

Exit codes: 0 all checks passed, 1 a check failed, 2 wrong usage or an unreadable summary.
"""

import argparse
import json
import math
import sys
from dataclasses import dataclass, field, fields, replace
from pathlib import Path

DEFAULT_SUMMARIES = "artifacts/simnet/*/summaries/*.json"
MAX_SUMMARY_BYTES = 64 << 20


class SummaryError(Exception):
    """The file is not a summary (docs/formats/simnet-summary.md)."""


@dataclass(frozen=True)
class Limits:
    """The highest figures that pass. Each field has a flag --max-FIELD."""

    consensus_prove_p95: float = field(default=5500, metadata={"unit": "MS"})
    consensus_verify_p95: float = field(default=3200, metadata={"unit": "MS"})
    consensus_proof_bytes_p95: float = field(default=512 << 10, metadata={"unit": "BYTES"})
    consensus_unexpected: float = field(default=0, metadata={"unit": "N"})
    propagation_p95: float = field(default=500, metadata={"unit": "MS"})
    resume_latency: float = field(default=5000, metadata={"unit": "MS"})
    cpu_percent: float = field(default=320, metadata={"unit": "PERCENT"})
    memory_mib: float = field(default=3500, metadata={"unit": "MIB"})


STRICT = Limits(consensus_prove_p95=500, consensus_verify_p95=20)


@dataclass(frozen=True)
class Summary:
    """Typed access by dotted path. A missing value is None; a wrong type is a SummaryError."""

    document: object

    def get(self, path: str) -> object:
        value = self.document
        for key in path.split("."):
            if value is None:
                return None
            if not isinstance(value, dict):
                raise SummaryError(f"{path}: expected an object around {key}")
            value = value.get(key)
        return value

    def integer(self, path: str) -> int | None:
        value = self.get(path)
        if value is None or (isinstance(value, int) and not isinstance(value, bool)):
            return value
        raise SummaryError(f"{path}: expected a whole number")

    def number(self, path: str) -> float | None:
        value = self.get(path)
        if value is None:
            return None
        if isinstance(value, (int, float)) and not isinstance(value, bool):
            return float(value)
        raise SummaryError(f"{path}: expected a number")

    def text(self, path: str) -> str | None:
        value = self.get(path)
        if value is None or isinstance(value, str):
            return value
        raise SummaryError(f"{path}: expected a string")

    def flag(self, path: str) -> bool | None:
        value = self.get(path)
        if value is None or isinstance(value, bool):
            return value
        raise SummaryError(f"{path}: expected true or false")

    def items(self, path: str) -> list[object] | None:
        value = self.get(path)
        if value is None or isinstance(value, list):
            return value
        raise SummaryError(f"{path}: expected a list")


@dataclass
class Analysis:
    """The checks of one summary, and their results."""

    summary: Summary
    limits: Limits
    passed: list[str] = field(default_factory=list)
    failed: list[str] = field(default_factory=list)

    def check(self, ok: bool, message: str) -> None:
        (self.passed if ok else self.failed).append(message)

    def run(self) -> None:
        kind = self.summary.text("kind")
        if kind == "consensus-load":
            self.check_runs()
            self.check_proofs()
            self.check_tampering()
        elif kind == "cluster-operation":
            self.check_runs()
            self.check_operation()
            self.check_network()
        elif not kind:
            self.check_network()
        else:
            self.failed.append(f"kind is {kind!r}, expected consensus-load or cluster-operation")

    def check_figure(self, name: str, path: str, limit: float, unit: str, per: int = 1) -> None:
        value = self.summary.number(path)
        if value is None:
            self.failed.append(f"{name}: {path} is missing")
        elif not math.isfinite(value) or value <= 0:
            self.failed.append(f"{name}: {value:g} is not a measurement")
        elif value / per <= limit:
            self.passed.append(f"{name} {value / per:.2f}{unit}, limit {limit:.2f}{unit}")
        else:
            self.failed.append(f"{name}: {value / per:.2f}{unit} exceeds the limit of {limit:.2f}{unit}")

    def check_runs(self) -> None:
        runs, successes = self.summary.integer("runs"), self.summary.integer("successes")
        if runs is None or successes is None:
            self.failed.append("runs or successes is missing")
        else:
            self.check(0 < successes == runs, f"successes: {successes} of {runs} runs")
        failures = self.summary.items("failures")
        if failures is None:
            self.failed.append("failures is missing")
        elif failures:
            self.failed.append(f"failures: {len(failures)}, the first: {failures[0]}")

    def check_proofs(self) -> None:
        limits = self.limits
        self.check_figure("consensus prove p95", "prove_ms.p95", limits.consensus_prove_p95, " ms")
        self.check_figure("consensus verify p95", "verify_ms.p95", limits.consensus_verify_p95, " ms")
        self.check_figure("consensus proof p95", "proof_bytes.p95", limits.consensus_proof_bytes_p95, " bytes")

    def check_tampering(self) -> None:
        expected = self.summary.integer("expected_attempts")
        if expected is None or expected <= 0:
            self.failed.append("expected_attempts is missing or zero: the run tried no forgery")
        allowed = self.limits.consensus_unexpected
        for key in ("tamper_vrf", "tamper_quorum"):
            attempts = self.summary.integer(f"{key}.attempts")
            rejected = self.summary.integer(f"{key}.rejected")
            accepted = self.summary.integer(f"{key}.unexpected_accepts")
            if attempts is None or rejected is None or accepted is None:
                self.failed.append(f"{key}: attempts, rejected or unexpected_accepts is missing")
                continue
            if expected is not None and attempts != expected:
                self.failed.append(f"{key}: {attempts} attempts, expected {expected}")
            if not 0 <= accepted <= allowed:
                self.failed.append(f"{key}: {accepted} accepted, the limit is {allowed:g}")
            self.check(0 < attempts == rejected + min(accepted, allowed), f"{key}: {rejected} of {attempts} attempts rejected")

    def check_operation(self) -> None:
        kind, condition = self.summary.text("operation.kind"), self.summary.text("operation.condition")
        done, expected = self.summary.integer("operation.done"), self.summary.integer("operation.expected")
        kept = self.summary.flag("operation.kept")
        if kind is None or condition is None or done is None or expected is None or kept is None:
            self.failed.append("operation: kind, expected, done, condition or kept is missing")
            return
        self.check(done >= max(expected, 1), f"operation {kind}: done {done} times, expected {expected}")
        self.check(kept, f"operation {kind}: {'condition met' if kept else 'condition not met'}: {condition}")

    def check_network(self) -> None:
        limits = self.limits
        self.check_figure("propagation p95", "propagation.p95_ms", limits.propagation_p95, " ms")
        if self.summary.items("recovery.resume_latencies_ms"):
            self.check_figure("longest resume latency", "recovery.max_resume_latency_ms", limits.resume_latency, " ms")
        else:
            self.failed.append("recovery: no resume latency was recorded")
        self.check_figure("cpu", "resource_usage.avg_cpu_percent", limits.cpu_percent, "%")
        self.check_figure("memory", "resource_usage.max_rss_bytes", limits.memory_mib, " MiB", per=1 << 20)


def unique_keys(pairs: list[tuple[str, object]]) -> dict[str, object]:
    """Refuse a repeated key, which json would otherwise resolve silently."""
    result: dict[str, object] = {}
    for key, value in pairs:
        if key in result:
            raise SummaryError(f"the key {key} appears twice")
        result[key] = value
    return result


def read_summary(path: Path) -> Summary:
    with path.open("rb") as file:
        data = file.read(MAX_SUMMARY_BYTES + 1)
    if len(data) > MAX_SUMMARY_BYTES:
        raise SummaryError(f"the file is larger than {MAX_SUMMARY_BYTES} bytes")
    document = json.loads(data, object_pairs_hook=unique_keys)
    if not isinstance(document, dict):
        raise SummaryError("expected a JSON object")
    return Summary(document)


def printable(text: str) -> str:
    """Escape control characters, so that text from a summary cannot steer the terminal."""
    return "".join(c if c.isprintable() else ascii(c)[1:-1] for c in text[:4096])


def parse_arguments() -> tuple[list[Path], Limits]:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("summaries", nargs="*", type=Path, metavar="SUMMARY", help=f"default: {DEFAULT_SUMMARIES}")
    parser.add_argument("--strict", action="store_true", help="goals for two idle cores: prove p95 500 ms, verify p95 20 ms")
    for limit in fields(Limits):
        flag = "--max-" + limit.name.replace("_", "-")
        parser.add_argument(flag, dest=limit.name, type=float, metavar=limit.metadata["unit"], help=f"default: {limit.default}")
    args = parser.parse_intermixed_args()
    paths = args.summaries or sorted(Path().glob(DEFAULT_SUMMARIES))
    if not paths:
        parser.error(f"nothing matches {DEFAULT_SUMMARIES}: run simnet first, or name a summary")
    chosen = {f.name: value for f in fields(Limits) if (value := getattr(args, f.name)) is not None}
    return paths, replace(STRICT if args.strict else Limits(), **chosen)


def main() -> int:
    paths, limits = parse_arguments()
    exit_code = 0
    for path in paths:
        try:
            analysis = Analysis(read_summary(path), limits)
            analysis.run()
        except (SummaryError, OSError, ValueError, OverflowError, RecursionError) as error:
            print(printable(f"analyze_simnet: {path} is not a readable summary: {error}"), file=sys.stderr)
            return 2
        print(printable(f"summary: {path}"))
        for line in analysis.passed:
            print(printable(f"  ok     {line}"))
        for line in analysis.failed:
            print(printable(f"ERROR: {path}: {line}"), file=sys.stderr)
            exit_code = 1
    return exit_code


if __name__ == "__main__":
    sys.exit(main())
