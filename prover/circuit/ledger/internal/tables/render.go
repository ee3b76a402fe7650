package tables

import (
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/integer"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// recorders hold what the rows of access ask of the other tables.
type recorders struct {
	p2         *gadget.Permutations
	bytes      gadget.Bytes
	limbs      integer.Recorder
	updates    path.GrowRecorder
	signatures xmss.Recorder
	messages   []gadget.Message
}

// Render writes the tables and the public values. Questions are answered by the tables of
// the gadgets, true or not: a false claim has no answer there.
func (s *Sheet) Render() ([]matrix.Matrix, [][]field.Elem, error) {
	heights := s.Shape.LogHeights()
	r := &recorders{p2: gadget.NewPermutations()}
	r.p2.Expect(1 << heights[TableP2])
	r.signatures = xmss.Recorder{P2: r.p2, Bytes: &r.bytes, Paths: &r.updates.Paths}
	traces := make([]matrix.Matrix, s.Shape.Tables())
	access := matrix.GetZero(1<<heights[TableAccess], accessWidth)
	traces[TableAccess] = access
	for i := range s.Rows {
		s.Rows[i].write(access.Row(i))
		r.ask(access.Row(i), &s.Rows[i], s.Shape, s.carried())
	}
	r.messages = append(r.messages, s.Messages...)

	var err error
	if traces[TableChains], err = r.signatures.Trace(heights[TableChains]); err != nil {
		return nil, nil, err
	}
	if err = r.answer(traces, heights, s.Shape); err != nil {
		return nil, nil, err
	}
	publics := make([][]field.Elem, s.Shape.Tables())
	publics[TableAccess] = s.Publics
	return traces, publics, nil
}

// answer makes the traces that the questions of others reach one after another.
func (r *recorders) answer(traces []matrix.Matrix, heights []int, s Shape) (err error) {
	updates := r.updates.UpdateRecorder.Trace
	if s.Appends {
		updates, traces[TableEmpty] = r.updates.Trace, r.updates.Empties()
	}
	if traces[TableUpdate], err = updates(heights[TableUpdate], r.p2); err != nil {
		return err
	}
	if traces[TableSponge], err = gadget.SpongeTrace(r.messages, r.p2, heights[TableSponge]); err != nil {
		return err
	}
	if traces[TableP2], err = r.p2.Trace(heights[TableP2]); err != nil {
		return err
	}
	if traces[TableLimbs], err = r.limbs.Trace(heights[TableLimbs], &r.bytes); err != nil {
		return err
	}
	traces[TableRange8] = r.bytes.Trace()
	return nil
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
func (r *recorders) ask(row []field.Elem, c *Row, s Shape, carried []field.Elem) {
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
