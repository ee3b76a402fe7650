#!/bin/sh
# Checks that a program is fit for production: it contains the plonky3 backend, makes valid proofs,
# and contains no mock prover.
#   scripts/verify_release_features.sh [PROGRAM]
# Default: the program in every archive that scripts/build_release.sh has written to dist/. Without
# archives, it checks bin/rpp-node, or else the rpp-node in PATH. A program for another CPU
# architecture cannot run, so the script only reads its build tags. That needs Go.
set -eu

if [ $# = 0 ]; then
	root=$(dirname "$0")/..
	set -- dist/rpp-node-*.tar.gz
	[ -f "$1" ] || set -- "$root"/dist/rpp-node-*.tar.gz
	if [ -f "$1" ]; then
		unpacked=$(mktemp -d)
		trap 'rm -rf "$unpacked"' EXIT
		for archive; do
			echo "checking $archive"
			tar -xzf "$archive" -C "$unpacked" --strip-components=2 --wildcards '*/bin/rpp-node'
			sh "$0" "$unpacked/rpp-node"
		done
		exit
	elif [ -f "$root/bin/rpp-node" ]; then
		set -- "$root/bin/rpp-node"
	elif installed=$(command -v rpp-node); then
		set -- "$installed"
	else
		echo 'verify_release_features: found no program to check: run scripts/build_release.sh first, or name a program' >&2
		exit 2
	fi
fi

program=$1
case $program in */*) ;; *) program=./$program ;; esac
fail() { echo "verify_release_features: $program: $1" >&2; exit 1; }
[ -f "$program" ] || fail 'no such file'

if about=$("$program" version --json 2>/dev/null); then
	features=$(printf %s "$about" | tr -d ' \n' | sed -n 's/.*"features":\[\([^]]*\)\].*/\1/p' | tr -d '"' | tr ',' ' ')
	runs=yes
else
	tags=$(go version -m "$program" 2>/dev/null | sed -n 's/^[[:space:]]*build[[:space:]]*-tags=//p' | tr ',' ' ')
	features=$(printf %s "$tags" | tr _ -)
	runs=no
fi

case " $features " in *' mock '*) fail "has a mock compiled in (features: $features)" ;; esac
case " $features " in *' backend-plonky3 '*) ;; *) fail "lacks the plonky3 backend (features: ${features:-none})" ;; esac

# The feature list is not enough. The program must make a proof, accept it, and reject a modified copy.
if [ "$runs" = yes ]; then
	dir=$(mktemp -d)
	trap 'rm -rf "$dir"' EXIT
	{
		"$program" witness sample --family pruning --size 16 --seed 1 -o "$dir/witness" &&
			"$program" prove --family pruning --witness "$dir/witness" -o "$dir/proof" &&
			"$program" verify "$dir/proof"
	} >"$dir/log" 2>&1 || { cat "$dir/log" >&2; fail 'cannot make and verify a proof'; }
	size=$(wc -c <"$dir/proof")
	{ head -c $((size / 2)) "$dir/proof"; printf mock; tail -c +$((size / 2 + 5)) "$dir/proof"; } >"$dir/mock"
	if "$program" verify "$dir/mock" >/dev/null 2>&1; then fail 'accepts an invalid proof'; fi
	echo "$program: features $features; proves and verifies; no mock"
else
	echo "$program: features $features; no mock; built for another CPU architecture, so it was not run"
fi
