//width:any

package air

// Limits on what a circuit may be. They bound the work and memory of everything that
// reads one.
const (
	MaxTables      = 64
	MaxWidth       = 16384
	MaxPublics     = 4096
	MaxNodes       = 1 << 20
	MaxConstraints = 1 << 20
	MaxLookups     = 4096
	MaxTuples      = 4096 // in one interaction
	MaxTupleWidth  = 256
	MaxLogHeight   = 24
)

// Limits bound the size of a circuit.
type Limits struct {
	Tables      int
	Width       int // main, preprocessed or periodic columns of a table
	Publics     int
	Nodes       int
	Constraints int
	Lookups     int
	Tuples      int // in one lookup
	TupleWidth  int
	LogHeight   int
	// MinTupleWidth is the least number of fields in a message.
	MinTupleWidth int
}

// PackedLimits are the limits of a circuit whose tables are packed. Such circuits come from
// users' programs, so the limits only have to keep sizes within what the engine can count.
func PackedLimits() Limits {
	return Limits{
		Tables: 1 << 10, Width: 1 << 18, Publics: 1 << 20, Nodes: 1 << 22, Constraints: 1 << 22,
		Lookups: 1 << 16, Tuples: 1 << 16, TupleWidth: 1 << 16, LogHeight: 27,
	}
}
