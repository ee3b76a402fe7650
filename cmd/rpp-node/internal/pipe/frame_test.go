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
	flags               uint32
	ofVersion12         bool // which has no flags
}

func (j *job) request(action uint32) []byte { return j.requestWith(fields{action: action}) }

// requestWith returns a request for two threads.
func (j *job) requestWith(f fields) []byte {
	le := binary.LittleEndian
	b := le.AppendUint32(le.AppendUint32(nil, f.action), 2)
	for _, part := range []string{string(definition.EncodeBody(j.sys)), string(definition.EncodeStatement(j.st)), f.seed, ""} {
		b = appendString(b, part)
	}
	b = le.AppendUint64(le.AppendUint32(b, f.deferred), f.leftMs)
	b = le.AppendUint32(le.AppendUint32(b, uint32(f.priority)), f.maxWorkers)
	b = le.AppendUint64(appendString(b, f.proof), uint64(crc32.ChecksumIEEE(j.values)))
	b = le.AppendUint32(appendString(appendString(b, f.accept), f.key), f.hasFallback)
	if f.ofVersion12 {
		return b
	}
	return le.AppendUint32(b, f.flags)
}

func TestFieldsOfARequest(t *testing.T) {
	j := newJob(4, 3, 0)
	q := must(decodeRequest(j.requestWith(fields{action: actionSubmit, leftMs: 3_600_000, priority: -2, maxWorkers: 4})))
	if left := time.Until(q.urgency.Deadline); left > time.Hour || left < 50*time.Minute || q.urgency.Priority != -2 || q.urgency.MaxWorkers != 4 {
		t.Errorf("got %+v, want an hour, -2 and 4", q.urgency)
	}
	q = must(decodeRequest(j.requestWith(fields{action: actionConvert, proof: "proof"})))
	if string(q.proof) != "proof" || q.urgency != (caller.Urgency{}) || q.valuesChecksum != uint64(crc32.ChecksumIEEE(j.values)) {
		t.Errorf("the proof is %q, the urgency %+v and the checksum %x", q.proof, q.urgency, q.valuesChecksum)
	}
	q = must(decodeRequest(j.requestWith(fields{action: actionFind, key: "block 7"})))
	if q.idempotencyKey != "block 7" || q.hasFallback {
		t.Errorf("the key is %q, and the fallback is %v", q.idempotencyKey, q.hasFallback)
	}
}

func TestMalformedRequestsAreRefused(t *testing.T) {
	j := newJob(4, 3, 0)
	good := j.requestWith(fields{action: actionCheck, deferred: 1, seed: seedA, proof: "proof"})
	must(decodeRequest(good))
	for size := range len(good) {
		ofVersion12 := size == len(good)-4
		if _, err := decodeRequest(good[:size]); errors.Is(err, errProtocol) == ofVersion12 {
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
		"an unknown flag":     j.requestWith(fields{flags: flagsEnd}),
		"too long a key":      j.requestWith(fields{key: strings.Repeat("k", maxNamesBytes+1)}),
		"too many weaknesses": j.requestWith(fields{accept: strings.Repeat(",", maxNamesBytes+1)}),
	} {
		if _, err := decodeRequest(request); !errors.Is(err, errProtocol) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func FuzzRequest(f *testing.F) {
	j := newJob(1, 2, 0)
	f.Add(j.request(actionCheck))
	f.Add(j.requestWith(fields{deferred: 1, seed: seedA, proof: "proof", accept: "short-salt", leftMs: 1}))
	f.Fuzz(func(t *testing.T, b []byte) {
		q, err := decodeRequest(b)
		if err != nil {
			return
		}
		var seed, again []byte
		if q.seed != nil {
			seed = q.seed[:]
		}
		for _, part := range [][]byte{q.body, q.statement, seed, q.job} {
			again = appendString(again, string(part))
		}
		if !bytes.HasPrefix(b[8:], again) {
			t.Error("an accepted request is written back differently")
		}
		for _, resized := range [][]byte{b[:len(b)-1], slices.Concat(b, []byte{0})} {
			if _, err := decodeRequest(resized); err == nil {
				t.Errorf("a request is accepted with %d and with %d bytes", len(b), len(resized))
			}
		}
	})
}
