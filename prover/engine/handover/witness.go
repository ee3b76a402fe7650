package handover

import (
	"bytes"
	"io"
	"sync"
	"unsafe"

	"github.com/zeebo/blake3"
)

// Memory holds a witness.
type Memory interface {
	// Claim returns when nobody else reads the tables any more. After an error, the witness must stay as it is.
	Claim() error
	// Free gives up a range of bytes, which is not read again. It may be called concurrently.
	Free(offset, size int64)
	// Settle follows the last call of Free. The bytes that have not been freed stay at their addresses.
	Settle()
	// FreesLate reports whether Free takes effect only in Settle.
	FreesLate() bool
}

// Holder has the traces of a witness that has been taken over.
type Holder interface {
	// Columns returns the rows of some adjacent columns of a table, and the function that frees them. It
	// reports false if they cannot be recovered now. It may be called at any time.
	Columns(table, first, width int) (rows []byte, free func(), ok bool)
	// Release frees the traces.
	Release()
}

// Table is a trace within a witness.
type Table struct {
	Bytes         []byte
	Rows, Columns int
}

// Witness is a witness that a prover may take over.
type Witness struct {
	bytes  []byte
	memory Memory

	mu     sync.Mutex // guards the rest
	holder Holder     // nil unless the witness has been taken over
	tables []Table
	panel  panel // the panel that is being read
}

// New returns a witness whose bytes lie in the given memory.
func New(witness []byte, m Memory) *Witness { return &Witness{bytes: witness, memory: m} }

// Bytes returns the witness. Once it has been taken over, the bytes of its tables are unspecified.
func (w *Witness) Bytes() []byte { return w.bytes }

// FreesLate reports whether the whole witness exists beside the prover's copy until that copy is complete.
func (w *Witness) FreesLate() bool { return w.memory.FreesLate() }

// Holder returns the holder of the traces, or nil if the witness has not been taken over.
func (w *Witness) Holder() Holder {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.holder
}

// Take hands the tables over to a holder. file is the part of Bytes that contains them. The function read must
// copy the tables from the reader that it is given, and can read each of their bytes only once.
func (w *Witness) Take(h Holder, file []byte, tables []Table, read func(file io.ReaderAt) error) error {
	if err := w.memory.Claim(); err != nil {
		return err
	}
	err := read(&consumingReader{w, file, w.offsetOf(tables[0].Bytes)})
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, t := range tables { // this frees the pages that two reads have shared
		w.memory.Free(w.offsetOf(t.Bytes), int64(len(t.Bytes)))
	}
	w.memory.Settle()
	w.holder, w.tables = h, tables
	return err
}

// offsetOf returns where a part of the witness begins.
func (w *Witness) offsetOf(part []byte) int64 {
	return int64(uintptr(unsafe.Pointer(unsafe.SliceData(part))) - uintptr(unsafe.Pointer(unsafe.SliceData(w.bytes))))
}

// consumingReader frees the bytes of the tables that it has read.
type consumingReader struct {
	witness    *Witness
	file       []byte
	firstTable int64 // its offset in the witness
}

func (r *consumingReader) ReadAt(b []byte, offset int64) (int, error) {
	n, err := bytes.NewReader(r.file).ReadAt(b, offset)
	if offset += r.witness.offsetOf(r.file); offset >= r.firstTable {
		r.witness.memory.Free(offset, int64(n))
	}
	return n, err
}

// Digest returns the digest that a witness which has been taken over would have with the given tables.
func (w *Witness) Digest(tables [][]byte) [32]byte {
	w.mu.Lock()
	defer w.mu.Unlock()
	hash, end := blake3.New(), int64(0)
	for i, t := range w.tables {
		offset := w.offsetOf(t.Bytes)
		_, _ = hash.Write(w.bytes[end:offset]) // a hash never fails
		_, _ = hash.Write(tables[i])
		end = offset + int64(len(t.Bytes))
	}
	_, _ = hash.Write(w.bytes[end:])
	return [32]byte(hash.Sum(nil))
}

// Release frees the traces, if they have been taken over. Read no longer uses the witness's memory afterwards.
func (w *Witness) Release() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dropPanel()
	if w.holder != nil {
		w.holder.Release()
	}
	w.holder, w.tables = nil, nil
}
