package flat

// Program is instructions of four words: operation, destination, two operands.
type Program struct {
	Code      []uint32
	Registers int
}

// Group is the number of threads that a GPU runs together, in the interpreter and in every other kernel.
const Group = 128

// The operations.
const (
	Add uint32 = iota
	Sub
	Mul
	Cube   // of the first operand
	Output // the first operand is the output that the destination numbers
)

// Nowhere is the destination of a result that no register is to hold.
const Nowhere = ^uint32(0)

// Selectors are the first registers: of the first row, the last, and all but the last.
const Selectors = 3

// Where an operand is. Its word is that, plus Places times its number there.
const (
	Last uint32 = iota // the latest result
	Register
	Scalar
	Matrix // a column: plus twice the matrix, plus one for the next row

	Places = 16
)
