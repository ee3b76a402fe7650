package definition

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math/bits"
	"runtime"
	"slices"
	"sync"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/parallel"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/matrix"
	"rpp-node/prover/system"
)

const (
	// Alignment bounds the padding around a table. A table that begins at a multiple of it, and is
	// padded to the next, can be mapped into memory by itself.
	Alignment = 1 << 16
	// placeBytes is the size of a table's entry in the header.
	placeBytes = 2*numberBytes + 8
	// pieceWords words are read and checked at a time, while they are in the cache.
	pieceWords = 1 << 16
)

// WriteTraces writes a traces file without padding.
func WriteTraces(dst io.Writer, traces []matrix.Matrix) error {
	_, err := dst.Write(tracesHeader(len(traces), func(i int) (int, int) { return bits.Len(uint(traces[i].Height())) - 1, traces[i].Width }))
	for i := 0; i < len(traces) && err == nil; i++ {
		_, err = dst.Write(field.Bytes(traces[i].Values))
	}
	return err
}

// tracesHeader returns the header of a traces file without padding.
func tracesHeader(tables int, shape func(table int) (logHeight, width int)) []byte {
	w := newWriter(tracesMagic, version)
	w.words(tables)
	offset := firstOffset(tables)
	for i := range tables {
		logHeight, width := shape(i)
		w.words(logHeight, width)
		w.b = binary.LittleEndian.AppendUint64(w.b, uint64(offset))
		offset += field.WordBytes * width << logHeight
	}
	return append(w.b, make([]byte, firstOffset(tables)-len(w.b))...)
}

func tracesHeaderBytes(tables int) int { return magicBytes + numberBytes + placeBytes*tables }

// firstOffset is where the first table begins in a file without padding. It aligns the elements.
func firstOffset(tables int) int {
	return (tracesHeaderBytes(tables) + field.WordBytes - 1) &^ (field.WordBytes - 1)
}

// TracesBytes is the size of a traces file without padding. The heights have been checked.
func TracesBytes(s *system.System, logHeights []int) int64 {
	n := int64(firstOffset(len(logHeights)))
	for i, h := range logHeights {
		n += field.WordBytes * int64(s.Circuit.Tables[i].Width) << h
	}
	return n
}

// SplitTraces returns the parts of a traces file without its padding: a new header, and the tables,
// which stay where they are in the file. It does not read the tables. The heights have been checked.
func SplitTraces(file []byte, s *system.System, logHeights []int) (header []byte, tables [][]byte, err error) {
	offsets, err := TraceFile{Data: bytes.NewReader(file), Size: int64(len(file))}.offsets(s, logHeights)
	if err != nil {
		return nil, nil, err
	}
	for i, h := range logHeights {
		tables = append(tables, file[offsets[i]:][:field.WordBytes*s.Circuit.Tables[i].Width<<h])
	}
	return tracesHeader(len(logHeights), func(i int) (int, int) { return logHeights[i], s.Circuit.Tables[i].Width }), tables, nil
}

// TraceFile is a traces file to be read.
type TraceFile struct {
	Data io.ReaderAt
	Size int64
	// Map, if set, is offered every table that can be mapped by itself. It returns the table's
	// words in a buffer of package memory with the given capacity, or nil to have them copied.
	// Read does not check that mapped words are below the modulus, because that would be one more
	// pass over the memory. Other words give an invalid proof, and cause no other harm.
	Map func(offset int64, words, capacity int) []uint32
	// NoSpareCapacity omits the spare capacity for the extension, for a prover that holds only a part of it.
	NoSpareCapacity bool
}

// Read returns the traces of a statement with the given heights, which have been checked. Their
// buffers have the capacity to be extended in place where the prover can do that (stark.Options.Consume).
// each calls its function over ranges that cover [0, n), perhaps concurrently.
// If each is nil, Read uses all CPU cores.
func (f TraceFile) Read(s *system.System, logHeights []int, each func(n int, body func(from, to int))) ([]matrix.Matrix, error) {
	if each == nil {
		each = parallel.On(runtime.GOMAXPROCS(0))
	}
	offsets, err := f.offsets(s, logHeights)
	if err != nil {
		return nil, err
	}
	logExtension := s.LogInPlaceExtension()
	if f.NoSpareCapacity || s.Circuit.HasLookups() { // the lookup columns are made from the traces after their extension
		logExtension = 0
	}
	var traces []matrix.Matrix
	for i, h := range logHeights {
		t := &s.Circuit.Tables[i]
		trace, mapped := f.buffer(offsets[i], offsets[i+1], 1<<h, 1<<(h+logExtension), t.Width)
		traces = append(traces, trace)
		if mapped {
			continue
		}
		if err := f.fill(s.Ext.Base, trace, offsets[i], each); err != nil {
			for _, trace := range traces {
				trace.Put()
			}
			return nil, fmt.Errorf("%s: %w", s.Circuit.TableLabel(i), err)
		}
	}
	return traces, nil
}

// CheckHeader refuses a file whose header or size does not fit the system and the heights, which
// have been checked. It does not read the tables.
func (f TraceFile) CheckHeader(s *system.System, logHeights []int) error {
	_, err := f.offsets(s, logHeights)
	return err
}

// Tables returns a reader for the rows of each table. It reads only the header. The heights have been checked.
func (f TraceFile) Tables(s *system.System, logHeights []int) ([]*io.SectionReader, error) {
	offsets, err := f.offsets(s, logHeights)
	if err != nil {
		return nil, err
	}
	tables := make([]*io.SectionReader, len(logHeights))
	for i, h := range logHeights {
		tables[i] = io.NewSectionReader(f.Data, offsets[i], field.WordBytes*int64(s.Circuit.Tables[i].Width)<<h)
	}
	return tables, nil
}

// offsets reads the header. It returns where each table begins, followed by the size of the file.
func (f TraceFile) offsets(s *system.System, logHeights []int) ([]int64, error) {
	if err := required.NonZero("system", s); err != nil {
		return nil, err
	}
	if f.Size > MaxTracesBytes {
		return nil, fmt.Errorf("%w: the traces have %d bytes, but the limit is %d", ErrTooLarge, f.Size, int64(MaxTracesBytes))
	}
	head, err := readHead(f.Data, f.Size, tracesMagic, tracesHeaderBytes(len(logHeights)))
	if err != nil {
		return nil, err
	}
	r := &reader{rest: head}
	offsets, end := r.places(s, logHeights)
	switch size := uint64(f.Size); {
	case size < end:
		r.fail(ErrFile, "the traces have %d bytes, but the tables end at %d; the file may have been truncated", size, end)
	case size-end >= Alignment:
		r.fail(ErrFile, "%d bytes follow the last table", size-end)
	}
	return append(offsets, f.Size), r.err
}

// places reads the header of a traces file. It returns where each table begins, and where the last table ends.
func (r *reader) places(s *system.System, logHeights []int) (offsets []int64, end uint64) {
	r.magic(tracesMagic)
	r.tableCount("traces file", s)
	end = uint64(tracesHeaderBytes(len(logHeights)))
	for i, h := range logHeights {
		const what = "the header"
		t := &s.Circuit.Tables[i]
		logHeight, width := r.word(what), r.word(what)
		offset := uint64(r.word(what))
		offset |= uint64(r.word(what)) << 32
		switch {
		case r.err != nil:
		case logHeight != uint32(h) || width != uint32(t.Width):
			r.fail(ErrMismatch, "%s has 2^%d rows of %d columns in the traces, but 2^%d of %d in the statement and the definition", s.Circuit.TableLabel(i), logHeight, width, h, t.Width)
		case offset%field.WordBytes != 0 || offset < end || offset-end >= Alignment:
			r.fail(ErrFile, "%s has offset %d, want a multiple of %d from %d to %d", s.Circuit.TableLabel(i), offset, field.WordBytes, end, end+Alignment-1)
		}
		offsets, end = append(offsets, int64(offset)), offset+uint64(field.WordBytes*t.Width)<<h
	}
	return offsets, end
}

// buffer returns the matrix for a table that lies between offset and next, and whether the
// matrix is a mapping of the file.
func (f TraceFile) buffer(offset, next int64, height, capacity, width int) (m matrix.Matrix, mapped bool) {
	padded := (int64(field.WordBytes*height*width) + Alignment - 1) &^ (Alignment - 1)
	if f.Map != nil && offset%Alignment == 0 && offset+padded <= next {
		if words := f.Map(offset, field.ElemWords*height*width, field.ElemWords*capacity*width); words != nil {
			return matrix.Over(words, width), true
		}
	}
	return matrix.GetWithin(height, capacity, width), false
}

// fill reads the words at an offset and checks them.
func (f TraceFile) fill(base *field.Field, trace matrix.Matrix, offset int64, each func(n int, body func(from, to int))) (err error) {
	var first sync.Once
	words := trace.Values
	each((len(words)+pieceWords-1)/pieceWords, func(from, to int) {
		for at := from * pieceWords; at < min(to*pieceWords, len(words)); at += pieceWords {
			piece := words[at:min(at+pieceWords, len(words))]
			if n, failure := f.Data.ReadAt(field.Bytes(piece), offset+int64(field.WordBytes*at)); n < field.WordBytes*len(piece) {
				first.Do(func() { err = failure })
				return
			}
			if !base.Reduced(piece) {
				row := (at + slices.IndexFunc(piece, func(w field.Elem) bool { return field.Word(w) >= base.Modulus() })) / trace.Width
				first.Do(func() { err = fmt.Errorf("%w: a word of the trace is not below the modulus, in row %d", ErrFile, row) })
				return
			}
		}
	})
	return err
}
