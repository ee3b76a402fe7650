#!/usr/bin/env bash
# Builds a release of the commit that is checked out:
#   scripts/build_release.sh [--target linux/amd64,linux/arm64] [--out dist] [--sign-key KEY] [--gpu no] [--features prod,backend-plonky3] [--scan no|strict] [--go installed]
# For each target, it writes an archive, a Debian package and a software bill of materials
# (CycloneDX). SHA256SUMS lists all these files. With --sign-key, ssh-keygen also writes the
# signature SHA256SUMS.sig. KEY is a private key, or a public key whose private key is held by an
# SSH agent or a security token.
#
# With --gpu no, the program loads no GPU drivers and does not need glibc. Every release has the
# features prod and backend-plonky3. --features accepts these two, and nogpu, which means --gpu no.
#
# The build is reproducible: the same commit always gives the same bytes. The script builds a fresh
# copy of the commit with the compiler version in .ci/go-version, which Go downloads if necessary.
#
# The script first scans for vulnerabilities with .ci/vuln, and stops at a finding. VULNDB names an offline database.
# An old or missing database and an outdated Go are warnings, but they stop a build with --sign-key or --scan strict.
# Use --scan no to reproduce an earlier release despite a finding. For tests of the packaging, --go installed
# builds with the installed Go, and scans only if --scan asks for it.
set -euo pipefail

targets=linux/amd64,linux/arm64 out=dist key= tags=prod,backend_plonky3
gpu=yes scan= go=pinned
synopsis() { sed -n '3p' "$0" | cut -c5-; }
usage() { echo "build_release: $1" >&2; synopsis >&2; exit 2; }
while [ $# -gt 0 ]; do
  case $1 in
    --target=* | --out=* | --sign-key=* | --gpu=* | --features=* | --scan=* | --go=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;;
    --target | --out | --sign-key | --gpu | --features | --scan | --go) ;;
    -h | --help) synopsis; exit ;;
    *) usage "$1 is not an option" ;;
  esac
  [ -n "${2:-}" ] || usage "$1 needs a value"
  case $1 in
    --target) targets=$2 ;;
    --out) out=$2 ;;
    --sign-key) key=$(realpath -- "$2") ;;
    --gpu) case $2 in no | yes) gpu=$2 ;; *) usage "--gpu $2: the values are yes and no" ;; esac ;;
    --scan) case $2 in no | yes | strict) scan=$2 ;; *) usage "--scan $2: the values are yes, no and strict" ;; esac ;;
    --go) case $2 in installed | pinned) go=$2 ;; *) usage "--go $2: the values are pinned and installed" ;; esac ;;
    --features)
      IFS=', ' read -ra features <<< "$2"
      for feature in "${features[@]}"; do
        case $feature in
          prod | backend-plonky3 | backend_plonky3) ;;
          nogpu) gpu=no ;;
          *) usage "--features $feature: a release can have prod, backend-plonky3 and nogpu" ;;
        esac
      done ;;
  esac
  shift 2
done
[ "$gpu" = yes ] || tags+=,nogpu
[ $go = pinned ] || scan=${scan:-no}
scan=${scan:-yes}
[[ -z $key || $scan = no ]] || scan=strict
for target in ${targets//,/ }; do
  case $target in
    linux/amd64 | linux/arm64) ;;
    *) echo "build_release: --target $target: the targets are linux/amd64 and linux/arm64" >&2; exit 2 ;;
  esac
done
if [ -n "$key" ] && [ ! -f "$key" ]; then
  echo "build_release: --sign-key $key: no such file" >&2
  exit 2
fi
mkdir -p "$out"
out=$(realpath -- "$out")
if [ -n "$(ls -A "$out")" ]; then
  echo "build_release: $out is not empty: delete its files, or name another folder with --out" >&2
  exit 2
fi

database=${VULNDB:+$(realpath -m -- "$VULNDB")}
cd "$(dirname "$0")/.."
commit=$(git rev-parse HEAD)
[ -z "$(git status --porcelain)" ] || echo "build_release: uncommitted changes are not included in the release" >&2

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git init -q "$work/source"
git -C "$work/source" fetch -q --depth 1 --no-tags "file://$(git rev-parse --path-format=absolute --git-common-dir)" "$commit"
git -C "$work/source" -c advice.detachedHead=false checkout -q FETCH_HEAD
cd "$work/source"

SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
version=$(sed -n 's/^const Version = "\(.*\)"$/\1/p' cmd/rpp-node/internal/buildinfo/version.go)
version=$version+$(TZ=UTC git log -1 --date=format-local:%Y%m%d%H%M%S --format=%cd).${commit::8}

# The environment of the machine must not influence the compiler.
unset GOEXPERIMENT GODEBUG GOOS GOARCH
. .ci/env
export GOTOOLCHAIN GOFLAGS=$build_flags GOAMD64=v1 GOARM64=v8.0 GOWORK=off LC_ALL=C
fail() { echo "build_release: $1" >&2; exit 1; }
case $scan in
  no) echo 'build_release: this build has no vulnerability scan' >&2 ;;
  yes) .ci/vuln --release "$database" || fail 'the vulnerability check has failed; to reproduce an earlier release, add --scan no' ;;
  strict) .ci/vuln --strict "$database" || fail 'the vulnerability check has failed; it is strict because of --sign-key or --scan strict' ;;
esac
if [ $go = installed ]; then
  echo "build_release: this is a test build with $(go env GOVERSION): do not publish it" >&2
else
  GOTOOLCHAIN=go$(cat .ci/go-version)
  go version > /dev/null ||
    fail "$GOTOOLCHAIN is not installed and cannot be downloaded; see docs/operate/install.md#build-without-internet-access"
fi
program() { go build -buildvcs=true -tags "$tags" -o "$1" ./cmd/rpp-node; }

program bin/rpp-node # built for this machine, because it must run to write the manual pages
go build -buildvcs=false -o "$work/release" ./cmd/tools/release
for target in ${targets//,/ }; do
  arch=${target#*/}
  echo "building $target"
  tree=$work/$arch
  .ci/install "$tree" > "$work/log" || { cat "$work/log" >&2; exit 1; }
  [ "$arch" = "$(go env GOHOSTARCH)" ] || GOOS=linux GOARCH=$arch program "$tree/bin/rpp-node"
  scripts/verify_release_features.sh "$tree/bin/rpp-node"
  GOOS=linux GOARCH=$arch "$work/release" -version "$version" -arch "$arch" -epoch "$SOURCE_DATE_EPOCH" -tree "$tree" -out "$out"
done

cd "$out"
sha256sum -- * > "$work/SHA256SUMS"
mv "$work/SHA256SUMS" .
if [ -n "$key" ]; then
  ssh-keygen -q -Y sign -n rpp-node-release -f "$key" SHA256SUMS
else
  echo "the release is not signed: use --sign-key to sign it"
fi
echo "release $version in $out:"
ls
