package plan

// The floating-point kernels permute up to MostBlocks blocks of Lanes states. The blocks' words lie WordsBytes apart.
// A scratch follows them, with the rows of both halves of each block, and then with slots for spilled registers.
const (
	MostBlocks       = 4
	SpillSlots       = 24
	FloatBufferBytes = MostBlocks*(WordsBytes+2*ScratchBytes) + SpillSlots*RowBytes
)

// GroupLen is the number of elements that a floating-point kernel turns into words at a time.
const GroupLen = 8

// The floating-point kernels add a full round's constants before the preceding external matrix, as integers that are
// called offsets. The generator proves that the kernels are exact for all offsets within MostOffset and Headroom,
// and the code that fills the table checks these two limits.

// MostOffset is the largest magnitude of an offset.
func (p *Instance) MostOffset() int64 { return 16 * int64(p.P()) }

// headroom returns Instance.Headroom. With the cubic S-box, it admits any offsets of up to p/2, because a row of the matrix
// adds up to at most 49.
func (p *Instance) headroom() int64 {
	multiple := int64(25)
	switch {
	case p.Degree > 3 && p.Width == 16:
		multiple = 14
	case p.Degree > 3:
		multiple = 6
	}
	return multiple * int64(p.P())
}

// A product adds an offset through two constants of the table. The first is Bias plus an integer below BiasGrain.
// The second is p times the first, plus the offset, and it must be a multiple of BiasGrain to fit a double.
const (
	Bias      = 3 << 51
	BiasGrain = 1 << 31
)
