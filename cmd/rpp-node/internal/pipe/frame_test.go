package pipe

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/prover/definition"
)

// fields are the parts of a request that do not follow from its job. The zero value asks for a proof.
type fields struct {
	action, deferred    uint32
	seed, proof, accept string
	key                 string
	hasFallback         uint32
	leftMs              uint64
	priority            int32
	maxWorkers          uint32
}

func (j *job) request(action uint32) []byte { return j.requestWith(fields{action: action}) }

// requestWith returns a request of the highest version, for two threads.
func (j *job) requestWith(f fields) []byte {
	le := binary.LittleEndian
	b := le.AppendUint32(le.AppendUint32(nil, f.action), 2)
	for _, part := range []string{string(definition.EncodeBody(j.sys)), string(definition.EncodeStatement(j.st)), f.seed, ""} {
		b = appendString(b, part)
	}
	b = le.AppendUint64(le.AppendUint32(b, f.deferred), f.leftMs)
	b = le.AppendUint32(le.AppendUint32(b, uint32(f.priority)), f.maxWorkers)
	b = le.AppendUint64(appendString(b, f.proof), uint64(crc32.ChecksumIEEE(j.values)))
	return le.AppendUint32(appendString(appendString(b, f.accept), f.key), f.hasFallback)
}

// inLowestVersion drops the last three fields from a request in which they are empty.
func inLowestVersion(request []byte) []byte { return request[:len(request)-12] }

func TestFieldsOfARequest(t *testing.T) {
	j := newJob(4, 3, 0)
	q := must(decodeRequest(j.requestWith(fields{action: actionSubmit, leftMs: 3_600_000, priority: -2, maxWorkers: 4}), highestVersion))
	if left := time.Until(q.urgency.Deadline); left > time.Hour || left < 50*time.Minute || q.urgency.Priority != -2 || q.urgency.MaxWorkers != 4 {
		t.Errorf("got %+v, want an hour, -2 and 4", q.urgency)
	}
	q = must(decodeRequest(j.requestWith(fields{action: actionConvert, proof: "proof"}), highestVersion))
	if string(q.proof) != "proof" || q.urgency != (caller.Urgency{}) || q.valuesChecksum != uint64(crc32.ChecksumIEEE(j.values)) {
		t.Errorf("the proof is %q, the urgency %+v and the checksum %x", q.proof, q.urgency, q.valuesChecksum)
	}
	q = must(decodeRequest(j.requestWith(fields{action: actionFind, key: "block 7"}), highestVersion))
	if q.idempotencyKey != "block 7" || q.hasFallback {
		t.Errorf("the key is %q, and the fallback is %v", q.idempotencyKey, q.hasFallback)
	}
	if q = must(decodeRequest(inLowestVersion(j.request(actionSubmit)), lowestVersion)); !q.hasFallback {
		t.Error("the previous release's crate would wait for a cluster that is down")
	}
}

func TestMalformedRequestsAreRefused(t *testing.T) {
	j := newJob(4, 3, 0)
	good := j.requestWith(fields{action: actionCheck, deferred: 1, seed: seedA, proof: "proof"})
	must(decodeRequest(good, highestVersion))
	for size := range len(good) {
		if _, err := decodeRequest(good[:size], highestVersion); !errors.Is(err, errProtocol) {
			t.Errorf("%d of %d bytes: %v", size, len(good), err)
		}
	}
	for name, request := range map[string][]byte{
		"a further byte":      append(good, 0),
		"an unknown action":   j.request(actionCheckCircuit + 1),
		"an unknown deferral": j.requestWith(fields{deferred: 2}),
		"a deferred job":      j.requestWith(fields{action: actionSubmit, deferred: 1}),
		"no job to collect":   j.request(actionCollect),
		"no job to cancel":    j.request(actionCancel),
		"an unknown fallback": j.requestWith(fields{hasFallback: 2}),
		"too long a key":      j.requestWith(fields{key: strings.Repeat("k", maxNamesBytes+1)}),
		"too many weaknesses": j.requestWith(fields{accept: strings.Repeat(",", maxNamesBytes+1)}),
	} {
		if _, err := decodeRequest(request, highestVersion); !errors.Is(err, errProtocol) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestLowestVersionGetsTheSameProof(t *testing.T) {
	c, j := start(t), newJob(4, 3, 0)
	want := c.prove(j).payload
	c.version = lowestVersion
	if !bytes.Equal(c.proveWith(j, inLowestVersion(j.request(actionProve))).payload, want) {
		t.Error("the proofs differ")
	}
	if a := c.call(j, j.request(actionProve)); a.last != frameError || class(a.payload[0]) != classInvalid {
		t.Errorf("a request of the highest version: frame %d, %.200q", a.last, a.payload)
	}
}

func FuzzRequest(f *testing.F) {
	j := newJob(1, 2, 0)
	f.Add(j.request(actionCheck))
	f.Add(inLowestVersion(j.request(actionCheck)))
	f.Add(j.requestWith(fields{deferred: 1, seed: seedA, proof: "proof", accept: "short-salt", leftMs: 1}))
	f.Fuzz(func(t *testing.T, b []byte) {
		for version := byte(lowestVersion); version <= highestVersion; version++ {
			q, err := decodeRequest(b, version)
			if err != nil {
				continue
			}
			var seed, again []byte
			if q.seed != nil {
				seed = q.seed[:]
			}
			for _, part := range [][]byte{q.body, q.statement, seed, q.job} {
				again = appendString(again, string(part))
			}
			if !bytes.HasPrefix(b[8:], again) {
				t.Errorf("an accepted request of version %d is written back differently", version)
			}
			for _, resized := range [][]byte{b[:len(b)-1], slices.Concat(b, []byte{0})} {
				if _, err := decodeRequest(resized, version); err == nil {
					t.Errorf("a request of version %d is accepted with %d and with %d bytes", version, len(b), len(resized))
				}
			}
		}
	})
}
