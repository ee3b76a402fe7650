package tables

import (
	"rpp-node/prover/air"
	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
)

// Columns of beat.
const (
	beatHeader    = 0                             // digest of the header that the heartbeat is anchored in
	beatTime      = beatHeader + gadget.DigestLen // uptime is proven up to here: day, hour, second
	beatReal      = beatTime + header.TimeLen     // the row has a heartbeat
	beatGap       = beatReal + 1                  // two binary digits of the seconds to the next row
	beatSlot      = beatGap + gapDigits           // three binary digits of the slot in the epoch
	beatBalance   = beatSlot + slotDigits         // hours
	beatInverse   = beatBalance + 1               // 1/(hours missing to the cap) where the next row has one more
	beatSignature = beatInverse + 1               // xmss.Width columns
	beatKey       = beatSignature + xmss.KeyAt    // the one of the window, on all rows
	beatWidth     = beatSignature + xmss.Width    // 57

	// On a window's first row, which has no heartbeat, beatHeader is the validator's
	// address, and the leaves of his record stand where others have their signature.
	windowOld = beatKey + gadget.DigestLen   // before
	windowNew = windowOld + gadget.DigestLen // and after

	// Of a batch only: what the public values say of a single window.
	batchUsed  = beatWidth                    // the window is one
	batchStart = batchUsed + 1                // hours since 1970, on all rows of the window
	batchRoot  = batchStart + 1               // of the records; the window's first row changes it
	batchWidth = batchRoot + gadget.DigestLen // 67
)

// A number in a range that is no power of two is a byte and some binary digits, whose
// weights reach its end exactly and leave no hole: 255 + 215·(1+2) = 900 is the largest
// gap, 255 + 169 + 338 + 677 = 1439 the last slot of an epoch.
const (
	gapDigits  = 2
	slotDigits = 3
	gapWeight  = (timetoke.GapMax - 255) / 3
)

var (
	gapWeights  = [gapDigits]uint64{gapWeight, 2 * gapWeight}
	slotWeights = [slotDigits]uint64{169, 338, 677}
)

// beat builds the table of heartbeats. A row says up to where uptime is proven, and what
// the balance is there; a heartbeat is what moves it on.
type beat struct {
	*air.Builder
	size        UptimeSize
	first, last air.Expr // preprocessed
	real        air.Expr

	// What a single window makes public, and a batch has in columns.
	start, used   air.Expr
	before, after []air.Expr // on the first row
}

func (s UptimeSize) width() int {
	if s.Batch() {
		return batchWidth
	}
	return beatWidth
}

func beatTable(s UptimeSize) air.Table {
	c := beat{Builder: air.NewBuilder(gadget.Field, "beat", s.width(), s.Publics()), size: s}
	c.SetPreprocessed(s.prepWidth(), s.preprocessed())
	c.first, c.last, c.real = c.Prep(prepFirst), c.Prep(prepLast), c.Main(beatReal)
	if s.Batch() {
		c.start, c.used = c.Main(batchStart), c.Main(batchUsed)
		c.before, c.after = c.digest(batchRoot), gadget.NextColumns(c.Builder, batchRoot, gadget.DigestLen)
	} else {
		c.start, c.used = c.Public(PublicStart), c.Const(1)
		c.before, c.after = c.public(PublicBefore), c.public(PublicAfter)
	}
	c.flags()
	c.times()
	c.balances()
	c.heartbeats()
	c.window()
	if s.Batch() {
		c.batch()
	} else {
		c.single()
	}
	return c.Table()
}

func (c *beat) digest(at int) []air.Expr { return gadget.Columns(c.Builder, at, gadget.DigestLen) }

func (c *beat) public(at int) []air.Expr { return gadget.Publics(c.Builder, at, gadget.DigestLen) }

// inside selects the rows that are followed by one of the same window.
func (c *beat) inside() air.Expr { return c.last.Not() }

// flags: all are boolean. A heartbeat on a window's first row would only be one more to
// prove.
func (c *beat) flags() {
	for column := beatReal; column < beatBalance; column++ {
		c.AssertBool(c.Main(column)) // §U1
	}
}

// digits is the sum of the weights of the binary digits from column at on.
func (c *beat) digits(at int, weights []uint64) air.Expr {
	sum := c.Const(0)
	for i, w := range weights {
		sum = sum.Add(c.Main(at + i).Scale(w))
	}
	return sum
}

// step is by how much a part of the time grows to the next row.
func (c *beat) step(part int) air.Expr { return c.Next(beatTime + part).Sub(c.Main(beatTime + part)) }

// hours is the number of hours since 1970.
func (c *beat) hours() air.Expr { return c.Main(beatTime).Scale(24).Add(c.Main(beatTime + 1)) }

// times: only a heartbeat moves the time on, by at most the largest gap. Its own time is
// that of an anchor, the first that of a record: all are in range, so that the step is
// exact as soon as it is known not to pass two midnights.
func (c *beat) times() {
	day, hour, second := c.step(0), c.step(1), c.step(2)
	c.When(c.inside(), func() { // §U2
		c.AssertBool(day)
		c.When(c.Next(beatReal).Not(), func() { // and day is 0, or the gap would be a whole one
			c.AssertZero(hour)
			c.AssertZero(second)
		})
	})
	gap := day.Scale(header.Day).Add(hour.Scale(header.Hour)).Add(second)
	gadget.AskByte(c.Builder, c.inside(), gap.Sub(c.digits(beatGap, gapWeights[:]))) // §U3
}

// balances: a full hour that is passed adds one, unless it is midnight, which takes one
// again, or the balance is the cap. No gap passes two of them: passed is 0 or 1.
func (c *beat) balances() {
	passed := c.step(0).Scale(23).Add(c.step(1))
	missing := c.Const(timetoke.Cap).Sub(c.Main(beatBalance))
	rise := c.Next(beatBalance).Sub(c.Main(beatBalance))
	c.When(c.inside(), func() { // §U4
		c.AssertZero(passed.Sub(rise).Mul(missing))
		c.AssertEqual(missing.Mul(c.Main(beatInverse)), rise) // 0 at the cap
	})
}

// heartbeats: each signs an anchor of the accumulator, with the leaf that its slot has,
// under the window's one key.
func (c *beat) heartbeats() {
	signed := xmss.Verify(c.Builder, beatSignature, c.real) // §U5
	for i, key := range signed.Key {
		c.When(c.inside(), func() { c.AssertEqual(c.Next(beatKey+i), key) })
	}
	duties := c.Elem(gadget.Field.Inv(gadget.Field.FromUint(uint64(validator.Duties))))
	slot := signed.Leaf.SubConst(uint64(validator.DutyHeartbeat)).Mul(duties)
	gadget.AskByte(c.Builder, c.real, slot.Sub(c.digits(beatSlot, slotWeights[:]))) // §U6

	id := c.Prep(prepRow)
	chain := gadget.Publics(c.Builder, PublicChain, gadget.LimbsU64)
	// §U7
	gadget.Feed(c.Builder, c.real, id, c.Const(0), c.digest(beatHeader))
	gadget.Feed(c.Builder, c.real, id, c.Const(1), gadget.Exprs(chain, gadget.Columns(c.Builder, beatTime, header.TimeLen)))
	gadget.TakeHash(c.Builder, c.real, id, gadget.Anchor, c.Const(header.AnchorLen), signed.Message)
	position := c.Public(PublicEpoch).Scale(validator.SlotsPerEpoch).Add(slot)
	path.Ask(c.Builder, c.real, c.Const(header.Depth), position, signed.Message, c.public(PublicAccumulator)) // §U8
}

// Ids of the messages of Sponge: that of an anchor is the row's number, those of a
// window's records follow from its first row's.
func (s UptimeSize) OldRecord(row int) uint64 { return uint64(s.height() + row) }
func (s UptimeSize) NewRecord(row int) uint64 { return uint64(2*s.height() + row) }
func (s UptimeSize) List() uint64             { return uint64(3 * s.height()) }

// window: the first row has the validator's record, whose time and balance those of the
// last row replace.
func (c *beat) window() {
	b, opens, closes := c.Builder, c.first.Mul(c.used), c.last.Mul(c.used)
	row, zero, one := c.Prep(prepRow), c.Const(0), c.Const(1)
	address := c.digest(beatHeader)
	state := gadget.Exprs(gadget.Columns(b, beatTime, header.TimeLen), []air.Expr{c.Main(beatBalance)})
	oldRecord, newRecord := row.AddConst(c.size.OldRecord(0)), row.AddConst(c.size.NewRecord(0))

	// §U9
	gadget.Feed(b, opens, oldRecord, zero, address)
	gadget.Feed(b, opens, oldRecord, one, state)
	gadget.TakeHash(b, opens, oldRecord, gadget.TimetokeLeaf, c.Const(timetoke.RecordLen), c.digest(windowOld))
	gadget.Feed(b, opens, newRecord, zero, address)
	gadget.Feed(b, closes, newRecord.SubConst(uint64(c.size.Rows-1)), one, state)
	gadget.TakeHash(b, opens, newRecord, gadget.TimetokeLeaf, c.Const(timetoke.RecordLen), c.digest(windowNew))
	path.AskUpdate(b, opens, c.Const(timetoke.Depth), c.digest(windowOld), c.digest(windowNew), c.before, c.after)

	c.When(c.first, func() { c.AssertEqual(c.hours(), c.start) }) // §U10
	// §U11: from one to four hours are credited, for a window has one at least.
	c.When(closes, func() {
		c.AssertEqual(c.hours().Sub(c.start), c.digits(beatGap, []uint64{1, 2}).AddConst(1))
	})
}

// single: address, key and end are public.
func (c *beat) single() {
	// §U12
	c.When(c.first, func() {
		for i, address := range c.digest(beatHeader) {
			c.AssertEqual(address, c.Public(PublicAddress+i))
			c.AssertEqual(c.Main(beatKey+i), c.Public(PublicKey+i))
		}
	})
	c.When(c.last, func() {
		c.AssertEqual(c.hours(), c.Public(PublicEnd))
		c.AssertEqual(c.hours().Sub(c.start), c.Public(PublicHours))
	})
}

// batch: windows update the records one after another, and are listed. A place without a
// window changes nothing and is listed without a validator.
func (c *beat) batch() {
	b, list := c.Builder, c.Const(c.size.List())
	// §U13
	c.AssertBool(c.used)
	c.When(c.inside(), func() {
		c.AssertEqual(c.Next(batchUsed), c.used)
		c.AssertEqual(c.Next(batchStart), c.start)
	})
	for i, root := range c.before { // §U14
		c.When(c.First(), func() { c.AssertEqual(root, c.Public(PublicBefore+i)) })
		c.When(c.Last(), func() { c.AssertEqual(root, c.Public(PublicAfter+i)) })
		c.When(c.Transition(), func() { c.AssertZero(c.first.Mul(c.used).Not().Mul(c.after[i].Sub(root))) })
		c.AssertZero(c.first.Mul(c.used.Not()).Mul(c.Main(beatHeader + i))) // §U16
	}
	// §U15
	block := c.Prep(prepWindow).Scale(uint64(entryBlocks))
	gadget.Feed(b, c.first, list, block, c.digest(beatHeader))
	gadget.Feed(b, c.first, list, block.AddConst(1), c.digest(beatKey))
	gadget.Feed(b, c.last, list, block.AddConst(2), []air.Expr{c.start, c.hours()})
	gadget.TakeHash(b, c.Prep(prepEnd), list, Windows, c.Const(uint64(c.size.Windows*entryLen)), c.public(PublicWindows))
}
