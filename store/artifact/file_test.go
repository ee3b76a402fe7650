package artifact

import (
	"errors"
	"math/rand/v2"
	"testing"
	"time"
)

// checkFiles checks that every file belongs to a record, and that every record which has
// one names it.
func (n *node) checkFiles() {
	n.t.Helper()
	want := map[string]bool{}
	err := n.scan(tableRecord, func(d Digest, _ uint64, value []byte) error {
		r, err := decodeRecord(d, value)
		if err == nil && r.file {
			want[fileName(d, r.instance)] = true
		}
		return err
	})
	if err != nil {
		n.t.Fatal(err)
	}
	for _, name := range n.files() {
		if !want[name] {
			n.t.Errorf("%s belongs to no record", name)
		}
		delete(want, name)
	}
	for name := range want {
		n.t.Errorf("%s is missing", name)
	}
}

// What an earlier release stored in pieces, whatever its size, is served, and goes.
func TestLargePieces(t *testing.T) {
	n := newNode(t)
	for kind := Witness; kind <= Proof; kind++ {
		b := bytesOf(uint64(kind), 2*ChunkBytes+50)
		w, err := n.begin(kind, digestOf(b), int64(len(b)))
		if err != nil {
			t.Fatal(err)
		}
		batch := n.db.NewBatch()
		for i := range w.chunks {
			w.chunks[i] = digestOf(chunkOf(b, i))
			setChunk(batch, w.digest, w.instance, i, w.stored(nil, i, chunkOf(b, i)))
		}
		r := w.record()
		r.file = false
		batch.Set(tableRecord.key(w.digest), r.encode(w.digest))
		if w.key != nil {
			batch.Set(tableDataKey.instanceKey(w.digest, w.instance), w.key.wrapped)
		}
		if err := batch.Commit(true); err != nil {
			t.Fatal(err)
		}
		n.reopen()
		n.expect(w.digest, b)
		if len(n.files()) != 0 {
			t.Errorf("files: %v", n.files())
		}
	}
	n.now = start.Add(24 * time.Hour)
	p, err := n.Plan(n.now, nothing)
	if err == nil {
		_, err = n.Execute(t.Context(), p, nothing)
	}
	if err != nil {
		t.Fatal(err)
	}
	if got := n.tableSizes(); len(got) != 0 {
		t.Errorf("left: %v", got)
	}
}

// Files that no record speaks of go when the store is opened; those of an artifact whose
// record is damaged are evidence, and no name but ours is touched.
func TestStrays(t *testing.T) {
	n := newNode(t)
	kept, lost := bytesOf(1, fileBytes), bytesOf(2, fileBytes)
	d, broken := n.put(Proof, kept), n.put(Proof, lost)
	r, err := n.record(d)
	if err != nil {
		t.Fatal(err)
	}
	strays := []string{fileName(d, r.instance+7), fileName(Digest{1}, r.instance)}
	foreign := "README"
	for _, name := range append(strays, foreign) {
		if err := n.db.WriteFile(name, []byte("x")); err != nil {
			t.Fatal(err)
		}
	}
	n.overwrite(tableRecord.key(broken), []byte("damaged"))
	n.reopen()
	if got := n.files(); len(got) != 3 {
		t.Errorf("files: %v", got)
	}
	n.expect(d, kept)
	if _, err := n.Get(broken); !errors.Is(err, ErrCorrupt) {
		t.Errorf("%v", err)
	}
	n.reopen()
	if got := n.files(); len(got) != 3 {
		t.Errorf("evidence: %v", got)
	}
	n.collectAll()
	if err := n.db.RemoveFile(foreign); err != nil {
		t.Fatal(err)
	}
	n.checkFiles()
}

// After a loss of power at any time there is a file for each record that needs one.
func TestFilesAfterCrash(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 0))
		n := newNode(t)
		for i := range uint64(12) {
			b := bytesOf(i%5, fileBytes+int(i%5))
			switch rng.IntN(4) {
			case 0:
				if err := n.DropWitness(digestOf(b)); err != nil && !errors.Is(err, ErrKind) {
					t.Fatal(err)
				}
			case 1:
				n.put(Proof, b)
			case 2:
				n.put(Witness, b)
			default:
				n.crash(rng.IntN(101), rng)
				n.checkFiles()
			}
		}
	}
}
