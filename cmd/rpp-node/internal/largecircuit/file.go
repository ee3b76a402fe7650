package largecircuit

import (
	"bytes"
	"fmt"
	"os"
	"slices"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remembered"
	"rpp-node/prover/definition"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
	"rpp-node/prover/usercircuit/registered"
)

// Map maps a definition file whose values a cluster takes in pieces, until the process ends. It returns nil for
// any other input.
func Map(name string) ([]byte, error) { return mapAbove(name, api.DefinitionBytesMax) }

// mappedValuesBytesMin is the size from which copying preprocessed values delays a submission by milliseconds.
const mappedValuesBytesMin = 4 << 20

// MapForCluster is Map, but also maps a smaller file with many preprocessed values. A submission only hashes those,
// unless the cluster lacks the circuit.
func MapForCluster(name string) ([]byte, error) {
	file, err := mapAbove(name, mappedValuesBytesMin)
	if err != nil || len(file) > api.DefinitionBytesMax {
		return file, err
	}
	if _, values, err := usercircuit.Parts(file); err != nil || len(values) < mappedValuesBytesMin {
		return nil, nil // The decoder explains what is wrong.
	}
	return file, nil
}

func mapAbove(name string, size int64) ([]byte, error) {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() || info.Size() <= size || info.Size() > definition.MaxBytes {
		return nil, nil // The decoder explains what is wrong.
	}
	file, err := fileio.OpenSized(name, fileio.Format{Limit: definition.MaxBytes})
	if err != nil {
		return nil, err
	}
	defer file.Close()
	contents, _, err := file.Map()
	return contents, err
}

// Commit is caller.Commit, but remembers the commitment for later commands. It does not ask a cluster that has the
// circuit, because that cluster could then choose the columns under which its proofs are verified.
func Commit(s custom.Circuit, values []byte) ([]byte, error) {
	body, remember := RememberedBody(s, values)
	if body != nil {
		return body, nil
	}
	if len(values) > api.DefinitionBytesMax {
		fmt.Fprintf(os.Stderr, "note: the definition has no commitment to its %s of preprocessed values; computing it may take minutes\n", output.Bytes(uint64(len(values))))
	}
	body, err := caller.Commit(s, values)
	if err != nil {
		return nil, err
	}
	remember(body)
	return body, nil
}

// RememberedBody returns the body of a definition with the commitment that an earlier command has computed. If there is
// none, it returns a function that remembers such a body.
func RememberedBody(s custom.Circuit, values []byte) (body []byte, remember func(body []byte)) {
	const emptyFieldBytes = 4
	bare := s.Body()
	head := bare[:len(bare)-emptyFieldBytes]
	name := registered.Digest([][]byte{bare, values})
	if known, err := remembered.CommitmentOf(name); err == nil {
		body := slices.Concat(head, known.Field)
		if fingerprint := blake3.Sum256(body); bytes.Equal(fingerprint[:], known.Fingerprint) {
			return body, nil
		}
	}
	return nil, func(body []byte) {
		fingerprint := blake3.Sum256(body)
		// After a failure, the next command computes the commitment again.
		_ = remembered.SetCommitment(name, remembered.Commitment{Field: body[len(head):], Fingerprint: fingerprint[:]})
	}
}
