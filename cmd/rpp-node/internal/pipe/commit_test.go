package pipe

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
	"testing"

	"rpp-node/prover/definition"
	proverengine "rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
)

func (a *answer) addPiece(frame []byte) {
	part, offset, data := int(binary.LittleEndian.Uint32(frame)), int(binary.LittleEndian.Uint64(frame[4:])), frame[12:]
	if a.parts == nil {
		a.parts = map[int][]byte{}
	}
	a.parts[part] = append(a.parts[part], make([]byte, max(0, offset+len(data)-len(a.parts[part])))...)
	a.pieceBytes += copy(a.parts[part][offset:], data)
}

// withoutCommitment returns a copy of a job whose body lacks the commitment.
func withoutCommitment(j *job) *job {
	bare, s := *j, *j.sys
	s.PrepCap = nil
	bare.sys = &s
	return &bare
}

// wantedParts hashes the tree over a job's only matrix level by level.
func wantedParts(j *job) [][]byte {
	prep := shard.Preprocess(j.sys, nil)
	defer prep.Tree.Release()
	lde, suite := prep.LDE[0], j.sys.Suite()
	parts, level := [][]byte{field.Bytes(lde.Values)}, make([]merkle.Digest, lde.Height())
	rows := []merkle.Rows{merkle.Rows(lde)}
	if salt := j.sys.Hiding().Salt; salt > 0 {
		rows = append(rows, merkle.Rows{Width: salt, Values: j.sys.PrepSalts[0]})
	}
	suite.HashRows(level, rows...)
	for {
		parts = append(parts, must(binary.Append(nil, binary.LittleEndian, level)))
		if len(level) == 1 {
			return parts
		}
		parents := make([]merkle.Digest, len(level)/2)
		suite.CompressPairs(parents, level)
		level = parents
	}
}

func checkParts(t *testing.T, a answer, want [][]byte) {
	t.Helper()
	if a.last != frameProof || len(a.parts) != len(want) {
		t.Errorf("the set-up ends with frame %d (%q) after %d parts, want %d parts", a.last, a.payload, len(a.parts), len(want))
		return
	}
	for i, part := range want {
		if a.pieceBytes -= len(part); !bytes.Equal(a.parts[i], part) {
			t.Errorf("part %d differs", i)
		}
	}
	if a.pieceBytes != 0 {
		t.Errorf("%d bytes were sent twice", a.pieceBytes)
	}
}

func TestSetUpSendsTheCommitmentAndKeepsTheKey(t *testing.T) {
	testenv.Long(t)
	for name, c := range map[string]struct {
		job     *job
		limit   int64
		compact bool
	}{
		"one row":        {job: newJob(0, 3, 0)},
		"dropped levels": {job: newJobWithKey(13, 3, 9, 0, 2, system.Hiding{})},
		"compact":        {job: newJobWithKey(12, 3, 200, 0, 3, system.Hiding{}), limit: 64 << 20, compact: true},
	} {
		t.Run(name, func(t *testing.T) {
			engine, j := startWith(t, c.limit, 0), c.job
			checkParts(t, engine.call(j, withoutCommitment(j).request(actionCommit)), wantedParts(j))
			if engine.prove(j).neededValues {
				t.Error("the proof needed the values again")
			}
			engine.server.budget.mu.Lock()
			defer engine.server.budget.mu.Unlock()
			key := engine.server.budget.ledger.keys[0]
			if compact := key.bytes < proverengine.KeyBytes(j.sys); compact != c.compact {
				t.Errorf("the key is compact: %v", compact)
			}
		})
	}
}

// withSalts returns a hiding job whose preprocessed rows have salts.
func withSalts(logRows, prepWidth, logBlowup int) *job {
	return addSalts(newJobWithKey(logRows, 3, prepWidth, 0, logBlowup, system.Hiding{RandomCodewords: 4}))
}

// addSalts gives salts to all trees of a hiding job.
func addSalts(j *job) *job {
	const salt = 5
	protocol := j.sys.Protocol()
	protocol.Hiding.Salt, protocol.Hiding.FoldSalt = salt, salt
	j.sys = must(system.NewCustom(j.sys.Circuit, j.sys.Ext, j.sys.Hash, j.sys.FRI, protocol))
	salts := make([]field.Elem, j.sys.PrepSaltElements(0))
	for i := range salts {
		salts[i] = field.Elem(i)
	}
	j.sys.PrepSalts, j.values = system.Salts{salts}, append(j.values, field.Bytes(salts)...)
	return j
}

// sampleStride is the distance between the leaves that withAudit samples.
const sampleStride = 3

func weightsOf(j *job) (weights []field.Elem) {
	for c := range j.sys.Circuit.Tables[0].PrepWidth {
		weights = append(weights, j.sys.Ext.Base.FromUint(uint64(c*c+7)))
	}
	return weights
}

// withAudit lets a job answer the questions of one light set-up.
func withAudit(j *job) *job {
	end := uint64(1) << (j.st.LogHeights[0] + j.sys.LogCosets())
	j.audit = func(question frameType, contents []byte) []byte {
		if question == frameNeedWeights {
			return field.Bytes(weightsOf(j))
		}
		first := binary.LittleEndian.Uint64(contents)
		before := (first + sampleStride - 1) / sampleStride
		sample := binary.LittleEndian.AppendUint64(nil, before)
		for leaf := before * sampleStride; leaf < end; leaf += sampleStride {
			sample = binary.LittleEndian.AppendUint64(sample, leaf)
		}
		end = first
		return sample
	}
	return j
}

// wantedLightParts returns the sampled rows, the tree and the sums.
func wantedLightParts(j *job) [][]byte {
	parts, f, weights := wantedParts(j), j.sys.Ext.Base, weightsOf(j)
	var sampled, sums []byte
	for i, row := range slices.Collect(slices.Chunk(parts[0], field.WordBytes*len(weights))) {
		if i%sampleStride == 0 {
			sampled = append(sampled, row...)
		}
		var sum field.Elem
		for c, weight := range weights {
			sum = f.Add(sum, f.Mul(weight, field.Elem(binary.LittleEndian.Uint32(row[field.WordBytes*c:]))))
		}
		sums = field.AppendWord(sums, sum)
	}
	parts[0] = sampled
	return append(parts, sums)
}

func TestLightCommitmentSendsTheCommitmentAndKeepsNoKey(t *testing.T) {
	c := start(t)
	for name, j := range map[string]*job{
		"one row":       newJob(0, 3, 0),
		"several turns": newJobWithKey(10, 3, 900, 0, 1, system.Hiding{}),
		"no salts":      newJobWith(6, 3, 0, 2, system.Hiding{RandomCodewords: 4}),
		"salts":         withSalts(6, 9, 3),
		"wide salted":   withSalts(7, 70, 2),
	} {
		t.Run(name, func(t *testing.T) {
			checkParts(t, c.call(withAudit(j), withoutCommitment(j).request(actionCommitLightly)), wantedLightParts(j))
		})
	}
	t.Run("a narrow table on many threads", func(t *testing.T) {
		j := withSalts(10, 3, 1)
		request := withoutCommitment(j).request(actionCommitLightly)
		binary.LittleEndian.PutUint32(request[4:], 16)
		checkParts(t, c.call(withAudit(j), request), wantedLightParts(j))
	})
	c.awaitStates()
	c.server.budget.mu.Lock()
	defer c.server.budget.mu.Unlock()
	if n := len(c.server.budget.ledger.keys); n != 0 {
		t.Errorf("the cache holds %d keys", n)
	}
}

func TestLightCommitmentRefusesInvalidAnswers(t *testing.T) {
	c := start(t)
	numbers := func(n ...uint64) []byte { return must(binary.Append(nil, binary.LittleEndian, n)) }
	// The first question for a sample is about the leaves 8 to 15.
	for name, wrong := range map[string]struct {
		question frameType
		answer   []byte
		cause    string
	}{
		"no weight":        {frameNeedWeights, nil, "the weights have 0 bytes"},
		"unreduced weight": {frameNeedWeights, []byte{255, 255, 255, 255}, "modulus"},
		"empty sample":     {frameNeedSample, nil, "a sample has 0 bytes"},
		"part of a leaf":   {frameNeedSample, numbers(0, 8)[:15], "a sample has 15 bytes"},
		"earlier leaf":     {frameNeedSample, numbers(0, 7), "leaf 7 is not among"},
		"later leaf":       {frameNeedSample, numbers(0, 16), "leaf 16 is not among"},
		"too many precede": {frameNeedSample, numbers(1<<63, 8), "leaves before leaf 8"},
	} {
		t.Run(name, func(t *testing.T) {
			j := withAudit(newJob(3, 3, 0))
			right := j.audit
			j.audit = func(question frameType, contents []byte) []byte {
				if question == wrong.question {
					return wrong.answer
				}
				return right(question, contents)
			}
			if a := c.call(j, withoutCommitment(j).request(actionCommitLightly)); a.last != frameError || !bytes.Contains(a.payload, []byte(wrong.cause)) {
				t.Errorf("the call ends with frame %d: %q", a.last, a.payload)
			}
		})
	}
	c.awaitStates()
}

func TestLightCommitmentNeedsTheMemoryOfOneCoset(t *testing.T) {
	testenv.Long(t)
	j := newJobWithKey(12, 3, 32, 0, 6, system.Hiding{}) // the LDE has 32 MiB
	for limit, want := range map[int64]frameType{24 << 20: frameProof, baseBytes + 1<<20: frameError} {
		c := startWith(t, limit, 0)
		if a := c.call(withAudit(j), withoutCommitment(j).request(actionCommitLightly)); a.last != want || a.neededValues != (want == frameProof) {
			t.Errorf("with a limit of %d MiB, the call ends with frame %d: %q", limit>>20, a.last, a.payload)
		}
	}
}

func TestRepeatedSetUpsLeaveOneKey(t *testing.T) {
	c, j := start(t), newJob(6, 3, 0)
	want := wantedParts(j)
	var calls sync.WaitGroup
	for range 4 {
		calls.Go(func() { checkParts(t, c.call(j, withoutCommitment(j).request(actionCommit)), want) })
	}
	calls.Wait()
	if c.prove(j).neededValues {
		t.Error("the proof needed the values again")
	}
	c.awaitStates()
	c.server.budget.mu.Lock()
	defer c.server.budget.mu.Unlock()
	if n := len(c.server.budget.ledger.keys); n != 1 {
		t.Errorf("the cache holds %d keys", n)
	}
}

func TestSetUpIsRefused(t *testing.T) {
	plain, large := newJob(4, 3, 0), newJobWithKey(16, 3, 32, 0, 3, system.Hiding{})
	hiding := newJobWith(6, 3, 0, 2, system.Hiding{RandomCodewords: 4})
	c := startWith(t, 64<<20, 0)
	c.prove(plain)
	for name, r := range map[string]struct {
		job     *job
		request []byte
		words   string
	}{
		"a cached definition":          {plain, plain.request(actionCommit), "lacks their commitment"},
		"hiding":                       {hiding, withoutCommitment(hiding).request(actionCommit), "does not hide"},
		"too large":                    {large, withoutCommitment(large).request(actionCommit), definition.ErrTooLarge.Error()},
		"a proof without a commitment": {plain, withoutCommitment(plain).request(actionProve), "lacks its preprocessed commitment"},
	} {
		if a := c.call(r.job, r.request); a.last != frameError || a.neededValues || !strings.Contains(string(a.payload), r.words) {
			t.Errorf("%s: frame %d, %q", name, a.last, a.payload)
		}
	}
}

func TestLightCommitmentRefusesALeakBeforeItTakesTheValues(t *testing.T) {
	c := serveWith(t, &Server{AcceptWeaknesses: []string{}, Available: func() int64 { return 0 }})
	j := newJobWith(6, 3, 0, 2, system.Hiding{RandomCodewords: 4})
	accepting := func(names string) []byte {
		return withoutCommitment(j).requestWith(fields{action: actionCommitLightly, accept: names})
	}
	a := c.call(withAudit(j), accepting("short-table"))
	if a.last != frameError || class(a.payload[0]) != classWeakness || !bytes.HasSuffix(a.payload, appendString(nil, "short-salt")) || a.neededValues {
		t.Errorf("frame %d, %q", a.last, a.payload)
	}
	checkParts(t, c.call(withAudit(j), accepting("short-table,short-salt")), wantedLightParts(j))
}

func TestCheckOfACircuitReportsTheSpareMemory(t *testing.T) {
	const plenty = 64 << 30
	for name, c := range map[string]struct{ limit, available, least, most int64 }{
		"an idle machine":    {available: plenty, least: plenty / 2, most: plenty - baseBytes},
		"a full machine":     {available: baseBytes},
		"an unknown machine": {},
		"a limit":            {limit: 2 * baseBytes, available: plenty, most: baseBytes},
	} {
		t.Run(name, func(t *testing.T) {
			j := withoutCommitment(newJob(4, 3, 0))
			server := &Server{MemoryBytes: 2 * plenty, LimitBytes: c.limit, Available: func() int64 { return c.available }}
			a := serveWith(t, server).call(j, j.request(actionCheckCircuit))
			if a.last != frameProof || len(a.payload) != 8 {
				t.Fatalf("the check ends with frame %d (%q)", a.last, a.payload)
			}
			if spare := int64(binary.LittleEndian.Uint64(a.payload)); spare < c.least || spare > c.most {
				t.Errorf("%d bytes are spare, want %d to %d", spare, c.least, c.most)
			}
		})
	}
}
