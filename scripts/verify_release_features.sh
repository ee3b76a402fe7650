#!/bin/sh
# Checks that a program is fit for production: the plonky3 backend is compiled in, and proves;
# a mock is not.
#   scripts/verify_release_features.sh [PROGRAM]
# Without an argument it checks the program of every archive that scripts/build_release.sh has put
# into dist/, or else bin/rpp-node, or else the rpp-node in PATH.
# Of a program for another processor it reads what Go has recorded in it, which needs Go.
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

# A name in a list is not a prover: it makes a proof, accepts it, and refuses it with one byte changed.
if [ "$runs" = yes ]; then
	dir=$(mktemp -d)
	trap 'rm -rf "$dir"' EXIT
	{
		"$program" witness sample --family pruning --size 16 --seed 1 -o "$dir/witness" &&
			"$program" prove --family pruning --witness "$dir/witness" -o "$dir/proof" &&
			"$program" verify "$dir/proof"
	} >"$dir/log" 2>&1 || { cat "$dir/log" >&2; fail 'does not prove'; }
	size=$(wc -c <"$dir/proof")
	{ head -c $((size / 2)) "$dir/proof"; printf mock; tail -c +$((size / 2 + 5)) "$dir/proof"; } >"$dir/mock"
	if "$program" verify "$dir/mock" >/dev/null 2>&1; then fail 'accepts what is no proof'; fi
	echo "$program: features $features; proves and verifies; no mock"
else
	echo "$program: features $features; no mock; for another processor, so not run"
fi
