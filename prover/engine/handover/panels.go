package handover

// A transform recovers whole columns, so a witness that has been taken over is read in panel order. That is the
// order of the witness's bytes, except within each table: there, all rows of the first few columns come first, then
// all rows of the next few columns, and so on. A position counts the bytes in that order.

// PanelColumns is the number of columns that are recovered together. The panel of a large table is at most an eighth
// of it, unless it has only one column. Every holder of a witness must use the same number.
func PanelColumns(rows, columns, wordBytes int) int {
	const (
		transformBytes = 64      // of a row, which a transform processes at once
		smallBytes     = 1 << 20 // a panel of this size takes no memory worth saving
	)
	width := max(min(transformBytes/wordBytes, columns/8), smallBytes/wordBytes/rows, 1)
	return min(width, columns)
}

// Extent says where some consecutive bytes in panel order belong. They are runs of equal length, the first of which
// lies at Offset in the witness. Each further run begins Stride bytes after the one before it.
type Extent struct{ Offset, Run, Stride int64 }

// Piece is the result of Read.
type Piece struct {
	Extent
	Data []byte // whole runs
	// Continues says that the next piece belongs to the same panel. To read another panel first would waste this one.
	Continues bool
}

// panel holds some columns of a table.
type panel struct {
	position int64
	rows     []byte // nil if there is no panel
	free     func()
}

// Read fills a buffer, or its beginning, with the bytes from a position on. The position must be 0 or the end of a run. Read
// reports false if the traces cannot be recovered now, or if the position is invalid, or if the buffer is shorter than a run.
func (w *Witness) Read(position int64, buffer []byte) (p Piece, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	end := int64(len(w.bytes))
	if w.holder == nil || position < 0 || position >= end {
		return Piece{}, false
	}
	for i, t := range w.tables {
		offset := w.offsetOf(t.Bytes)
		if position < offset {
			end = offset
			break
		}
		if position < offset+int64(len(t.Bytes)) {
			return w.readTable(i, position, buffer)
		}
	}
	n := copy(buffer, w.bytes[position:end])
	return Piece{Extent: Extent{Offset: position, Run: 1, Stride: 1}, Data: buffer[:n]}, n > 0
}

// readTable is Read for a position within a table.
func (w *Witness) readTable(table int, position int64, buffer []byte) (Piece, bool) {
	t := w.tables[table]
	offset, wordBytes := w.offsetOf(t.Bytes), len(t.Bytes)/t.Rows/t.Columns
	columnBytes, width := wordBytes*t.Rows, PanelColumns(t.Rows, t.Columns, wordBytes)
	first := int(position-offset) / columnBytes / width * width
	width = min(width, t.Columns-first)
	begin, run, stride := offset+int64(first*columnBytes), width*wordBytes, t.Columns*wordBytes
	skip := int(position - begin)
	if skip%run != 0 || len(buffer) < run {
		return Piece{}, false
	}
	if w.panel.rows == nil || w.panel.position != begin {
		w.dropPanel()
		rows, free, ok := w.holder.Columns(table, first, width)
		if !ok {
			return Piece{}, false
		}
		w.panel = panel{begin, rows, free}
	}
	n := copy(buffer[:len(buffer)/run*run], w.panel.rows[skip:])
	p := Piece{
		Extent: Extent{Offset: offset + int64(skip/run*stride+first*wordBytes), Run: int64(run), Stride: int64(stride)},
		Data:   buffer[:n], Continues: skip+n < len(w.panel.rows),
	}
	if !p.Continues {
		w.dropPanel()
	}
	return p, true
}

// dropPanel overwrites and frees the panel, if there is one.
func (w *Witness) dropPanel() {
	if w.panel.rows != nil {
		clear(w.panel.rows)
		w.panel.free()
	}
	w.panel = panel{}
}

// Fits reports whether n bytes are whole runs that lie within a witness of the given size.
func (e Extent) Fits(n int, size int64) bool {
	if n <= 0 || e.Run <= 0 || e.Stride < e.Run || e.Offset < 0 || int64(n)%e.Run != 0 || e.Offset > size-e.Run {
		return false
	}
	return int64(n)/e.Run-1 <= (size-e.Run-e.Offset)/e.Stride
}

// Skip returns the extent of what follows the first n bytes, which are whole runs.
func (e Extent) Skip(n int64) Extent {
	e.Offset += n / e.Run * e.Stride
	return e
}

// Scatter copies data to its place in a witness. The extent must fit.
func (e Extent) Scatter(witness, data []byte) {
	e.eachRun(witness, data, func(place, run []byte) { copy(place, run) })
}

// Gather fills data from its place in a witness. The extent must fit.
func (e Extent) Gather(witness, data []byte) {
	e.eachRun(witness, data, func(place, run []byte) { copy(run, place) })
}

func (e Extent) eachRun(witness, data []byte, do func(place, run []byte)) {
	if e.Run == e.Stride {
		e.Run = int64(len(data))
	}
	for offset := e.Offset; len(data) > 0; offset += e.Stride {
		do(witness[offset:][:e.Run], data[:e.Run])
		data = data[e.Run:]
	}
}
