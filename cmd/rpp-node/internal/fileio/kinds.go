package fileio

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"io"
	"math/bits"
	"regexp"
	"unicode/utf8"

	"google.golang.org/protobuf/encoding/protowire"

	"rpp-node/cluster/monitor/load"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/prover/aggregate"
	"rpp-node/prover/circuit/bundle"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/definition/interop"
	"rpp-node/prover/platform/plaintext"
)

// The names of two formats are here, because the packages of their commands import this package.
const (
	EvidenceFormat = "rpp-evidence-1"
	ManifestFormat = "rpp-keys-manifest-1"
)

// Kinds recognises the earlier results that a command replaces without --overwrite. The keys are the values of the tag
// "replaces" on a flag. Witnesses, circuits and reports are missing on purpose, because users write or edit such files.
var Kinds = map[string]overwrite.Kind{
	"proof":             isProof,
	"aggregate":         func(old *io.SectionReader) bool { return aggregate.Is(overwrite.Head(old)) },
	"aggregate-circuit": overwrite.Beginning(`{"format":"` + interop.CircuitFormat + `","name":"machine",`),
	"items":             jsonOf(aggregate.ItemsFormat),
	"instance":          isInstanceWithoutTraces,
	"backup":            overwrite.Beginning("RPPRAFTB"), // Importing cluster/internal/replication/raft for this constant would bring in the server.
	"evidence":          isEvidence,
	"profile":           isProfile,
	"recording":         jsonOf(load.Format),
	"manifest":          jsonOf(ManifestFormat),
	"timeline":          overwrite.Beginning(`{"displayTimeUnit":"ms","traceEvents":`),
	"voting-keys":       matching(`^\[(\]\n$|\s*\{\s*"validator": "\w*",\s*"serves_from":)`),
	"plots":             matching(`^<!DOCTYPE html>\n(.*\n){2}.*"default-src 'none'; style-src 'unsafe-inline'"/>\n<style>`),
	"reference":         overwrite.Beginning("# Command reference\n\n<!-- Generated from the program's help"),
	"manual-page":       overwrite.Beginning(".TH RPP"),

	// Whether a file would lose anything depends on the new contents, so the command checks that before it writes.
	"checked-later": func(*io.SectionReader) bool { return true },
}

// maxInspectedBytes bounds how much of a file is read to recognise it.
const maxInspectedBytes = 16 << 20

func matching(pattern string) overwrite.Kind {
	return func(old *io.SectionReader) bool { return regexp.MustCompile(pattern).Match(overwrite.Head(old)) }
}

func jsonOf(format string) overwrite.Kind {
	return func(old *io.SectionReader) bool {
		named, _ := plaintext.FormatInHead(overwrite.Head(old)) // A file that is not JSON names no format.
		return named == format
	}
}

// isInstanceWithoutTraces tells an exported statement from a user's instance, whose traces are a witness.
func isInstanceWithoutTraces(old *io.SectionReader) bool {
	if !jsonOf(interop.InstanceFormat)(old) || old.Size() > maxInspectedBytes {
		return false
	}
	b, err := io.ReadAll(old)
	return err == nil && !bytes.Contains(b, []byte(`"traces"`))
}

// isEvidence looks at the first member of an archive, which is the manifest in an evidence bundle.
func isEvidence(old *io.SectionReader) bool {
	unzipped, err := gzip.NewReader(old)
	if err != nil {
		return false
	}
	archive := tar.NewReader(unzipped)
	if _, err := archive.Next(); err != nil {
		return false
	}
	head, _ := io.ReadAll(io.LimitReader(archive, HeadBytes))
	named, _ := plaintext.FormatInHead(head)
	return named == EvidenceFormat
}

// isProfile recognises a compressed protocol buffer that has the sample type of a CPU profile or a heap profile.
func isProfile(old *io.SectionReader) bool {
	unzipped, err := gzip.NewReader(old)
	if err != nil {
		return false
	}
	b, err := io.ReadAll(io.LimitReader(unzipped, maxInspectedBytes))
	for rest := b; len(rest) > 0; {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			return false
		}
		rest = rest[n:]
	}
	return err == nil && (bytes.Contains(b, []byte("nanoseconds")) || bytes.Contains(b, []byte("alloc_space")))
}

func isProof(old *io.SectionReader) bool {
	head := overwrite.Head(old)
	return bytes.HasPrefix(head, []byte(container.Magic)) || bundle.Is(head) || isBareProof(old, false) || isBareProof(old, true)
}

// isBareProof recognises Plonky3's encoding, which has no magic number, by the two Merkle caps with which it begins.
// lanes selects the digests of Keccak, which are four varints instead of 32 bytes.
func isBareProof(old *io.SectionReader, lanes bool) bool {
	r := bufio.NewReader(io.NewSectionReader(old, 0, old.Size()))
	if !skipCap(r, lanes) {
		return false
	}
	// A batch proof has the tag of an option here. The tag 1 can also be the length of a uni-stark proof's second cap.
	next, _ := r.Peek(digestBytes + 1)
	if len(next) > 0 && next[0] == 1 && looksRandom(next[1:]) {
		return true
	}
	if len(next) > 0 && next[0] <= 1 {
		_, _ = r.Discard(1) // The byte is buffered.
	}
	return skipCap(r, lanes)
}

const digestBytes = 32

// skipCap reads a list of digests whose length is a power of two.
func skipCap(r *bufio.Reader, lanes bool) bool {
	count, err := binary.ReadUvarint(r)
	first, _ := r.Peek(digestBytes)
	if err != nil || bits.OnesCount64(count) != 1 || count > maxInspectedBytes/digestBytes || !looksRandom(first) {
		return false
	}
	if !lanes {
		_, err = r.Discard(int(count) * digestBytes)
	}
	for i := uint64(0); lanes && err == nil && i < 4*count; i++ {
		_, err = binary.ReadUvarint(r)
	}
	return err == nil
}

// looksRandom tells a digest from text and from small numbers. Fewer than one digest in ten million fails the test.
func looksRandom(b []byte) bool {
	values := map[byte]bool{}
	for _, value := range b {
		values[value] = true
	}
	return len(values) > digestBytes/2 && !utf8.Valid(b)
}
