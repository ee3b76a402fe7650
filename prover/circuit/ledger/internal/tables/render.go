package tables

import (
	"cmp"
	"slices"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// recorders hold what the rows of access ask of the other tables.
type recorders struct {
	p2         gadget.Permutations
	bytes      gadget.Bytes
	limbs      integer.Recorder
	updates    path.GrowRecorder
	signatures xmss.Recorder
	messages   []gadget.Message
}

func newRecorders(t gadget.Tracer) *recorders {
	r := &recorders{p2: gadget.Permutations{Tracer: t}}
	r.signatures = xmss.Recorder{P2: &r.p2, Bytes: &r.bytes, Paths: &r.updates.Paths}
	return r
}

// rowsTogether is the number of rows of access that one task writes.
const rowsTogether = 64

// Render writes the tables and the public values. Questions are answered by the tables of
// the gadgets, true or not: a false claim has no answer there.
func (s *Assignment) Render(t gadget.Tracer) ([]matrix.Matrix, [][]field.Elem, error) {
	heights, carried := s.Size.LogHeights(), s.carried()
	traces := make([]matrix.Matrix, s.Size.Tables())
	access := t.Zeros(1<<heights[TableAccess], accessWidth)
	traces[TableAccess] = access
	parts := gadget.Collect(t.Loop, len(s.Rows), rowsTogether, func(from, to int) *recorders {
		own := newRecorders(t)
		for i := from; i < to; i++ {
			s.Rows[i].write(access.Row(i))
			own.ask(access.Row(i), &s.Rows[i], s.Size, carried)
		}
		return own
	})
	var hashErr, rangeErr error
	t.Loop.All(
		func() { hashErr = s.answerHashes(traces, parts, t) },
		func() { rangeErr = s.answerRanges(traces, parts) },
	)
	if err := cmp.Or(hashErr, rangeErr); err != nil {
		return nil, nil, err
	}
	publics := make([][]field.Elem, s.Size.Tables())
	publics[TableAccess] = s.Publics
	return traces, publics, nil
}

// answerHashes makes the traces of the tables that hash, from the questions of all tasks. The paths of the
// signatures start from the ends of their chains, and P2 answers all other tables.
func (s *Assignment) answerHashes(traces []matrix.Matrix, parts []*recorders, t gadget.Tracer) error {
	heights, r := s.Size.LogHeights(), newRecorders(t)
	for _, part := range parts {
		r.p2.Join(&part.p2)
		r.updates.Join(&part.updates)
		r.signatures.Join(&part.signatures)
	}
	updates := r.updates.UpdateRecorder.Trace
	if s.Size.Appends {
		updates, traces[TableEmpty] = r.updates.Trace, r.updates.Empties()
	}
	absorbed := &gadget.Permutations{Tracer: t}
	var err, spongeErr error
	t.Loop.All(func() {
		if traces[TableChains], err = r.signatures.Trace(heights[TableChains]); err == nil {
			traces[TableUpdate], err = updates(heights[TableUpdate], &r.p2)
		}
	}, func() {
		var messages [][]gadget.Message
		for _, part := range parts {
			messages = append(messages, part.messages)
		}
		traces[TableSponge], spongeErr = gadget.SpongeTrace(slices.Concat(append(messages, s.Messages)...), absorbed, heights[TableSponge])
	})
	if err = cmp.Or(err, spongeErr); err != nil {
		return err
	}
	r.p2.Join(absorbed)
	traces[TableP2], err = r.p2.Trace(heights[TableP2])
	return err
}

// answerRanges makes the traces of the range checks, from the questions of all tasks.
func (s *Assignment) answerRanges(traces []matrix.Matrix, parts []*recorders) (err error) {
	var bytes gadget.Bytes
	var limbs integer.Recorder
	for _, part := range parts {
		bytes.Join(&part.bytes)
		limbs.Join(&part.limbs)
	}
	traces[TableLimbs], err = limbs.Trace(s.Size.LogHeights()[TableLimbs], &bytes)
	traces[TableRange8] = bytes.Trace()
	return err
}

// write writes the cells that are the row's own.
func (c *Row) write(row []field.Elem) {
	row[colSpend], row[colClose], row[colLink], row[colSkip] = c.Spend, c.Close, c.Link, c.Skip
	row[colOpen], row[colCredit], row[colDone], row[colCount] = c.Open, c.Credit, c.Done, c.Count
	copy(row[colAddress:], c.Old)
	if c.New != nil {
		from := func(column int) []field.Elem { return c.New[column-colAddress:] }
		copy(row[colNewNext:colNewBalance], from(colNext))
		copy(row[colNewBalance:colNewNonce], from(colBalance))
		copy(row[colNewNonce:colNewNextLeaf], from(colNonce))
		copy(row[colNewNextLeaf:colNewKey], from(colNextLeaf))
		copy(row[colNewKey:colBefore], from(colKey))
	}
	copy(row[colBefore:], c.Before[:])
	copy(row[colAfter:], c.After[:])
	copy(row[colRoot:], c.Root[:])
	copy(row[colTo:], c.To[:])
	copy(row[colAmount:], c.Amount[:])
	copy(row[colFee:], c.Fee[:])
	copy(row[colFees:], c.Fees[:])
	row[colRequired], row[colGap], row[colFresh] = c.Required, c.Gap, c.Fresh
	copy(row[colLast:], c.Last)
}

// ask records the questions of a row, and writes the cells that follow from them.
func (r *recorders) ask(row []field.Elem, c *Row, s LedgerSize, carried []field.Elem) {
	if c.Spend != 0 {
		r.spend(row, c)
	}
	if c.Close != 0 {
		r.limbs.Ask(c.Amount[:]...)
		r.limbs.Relate(s.total(), c.Fees[:], c.Amount[:], carried)
	}
	if c.Spend == 0 && c.Link == 0 && c.Open == 0 && c.Credit == 0 {
		return
	}
	distance := uint64(messageSender)
	switch {
	case c.Link != 0:
		distance = messageNeighbour
		address, next := gadget.Digest(row[colAddress:colNext]), gadget.Digest(row[colNext:colBalance])
		r.limbs.Less(row[colOrder:], address, c.To, next)
	case c.Open != 0, c.Credit != 0:
		distance = messageReceiver
	}
	if c.Link == 0 {
		r.limbs.Ask(row[colNewBalance:colNewNonce]...)
	}
	id := c.message(distance)
	r.messages = append(r.messages, gadget.NewMessage(id+1, gadget.AccountLeaf, c.New))
	switch {
	case c.Open != 0 && s.Appends:
		r.messages = append(r.messages, gadget.NewMessage(id, gadget.AccountLeaf, c.Last))
		r.updates.RecordAppend(uint64(c.Slot), c.Before, c.After, c.LastSiblings, c.Siblings)
		return
	case c.Open == 0:
		r.messages = append(r.messages, gadget.NewMessage(id, gadget.AccountLeaf, c.Old))
	}
	r.updates.Record(uint64(c.Slot), c.Before, c.After, c.Siblings)
}

// message is the id of a message of the row.
func (c *Row) message(distance uint64) uint64 {
	return messages*uint64(gadget.Field.Uint(gadget.Field.Add(c.Count, c.Done))) + distance
}

func (r *recorders) spend(row []field.Elem, c *Row) {
	f := gadget.Field
	r.limbs.Ask(c.Amount[:]...)
	r.limbs.Ask(c.Fee[:]...)
	r.limbs.Relate(payment, row[colBalance:colNonce], row[colNewBalance:colNewNonce], c.Amount[:], c.Fee[:])
	r.limbs.Ask(row[colNewNonce:colNewNextLeaf]...)
	r.signatures.Record(row, colSignature, c.Signer, c.ID, c.Signature)
	r.bytes.Ask(c.Gap)
	left := f.Sub(num(uint64(c.Signature.Leaf)), row[colNextLeaf])
	r.limbs.Ask(f.Sub(left, f.Mul(c.Gap, num(1<<gadget.LimbBits))), c.Required, f.Sub(row[colTier], c.Required))
	if c.Fresh != 0 {
		r.p2.RecordHashOfBlock(gadget.Address, c.Signer)
	}
	r.messages = append(r.messages, gadget.NewMessage(c.message(messageID), gadget.TransactionID, c.Transaction))
}
