package p3

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"runtime"
	"slices"
	"sync"

	"rpp-node/prover/air"
	"rpp-node/prover/engine"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/authoring"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/system"
	"rpp-node/prover/system/weakness"
)

// ErrClosed is the error of every method of a circuit after Close.
var ErrClosed = errors.New("p3: the circuit is closed; compile it again")

// Circuit is a compiled circuit. It is safe for concurrent use. Close frees its memory; otherwise the garbage
// collector does so eventually.
type Circuit struct{ handle *handle }

// handle is what the copies of a Circuit share.
type handle struct {
	mu       sync.RWMutex // every call holds it for reading
	compiled *compiled    // nil after Close
	cleanup  runtime.Cleanup
}

// compiled is an open circuit.
type compiled struct {
	config   Config
	accepted weakness.Set
	// written has the author's tables, and tables also has their blinding messages. Neither is packed.
	written, tables *air.Circuit
	notes           []authoring.Notes // by table
	findings        []Finding
	// usual serves most statements. Its key owns the commitment to the preprocessed columns, which all layouts share.
	usual *layout
	// others maps a fingerprint to its *layout.
	others sync.Map
}

// Compile checks the tables, and commits to their preprocessed columns. The order of the tables is the order of the
// traces and of the lists in a Statement. Later changes to the builders do not affect the circuit.
//
// Some mistakes give a valid circuit that does not mean what its author wrote. Compile returns each [Finding],
// with its source line, in an error that wraps [air.ErrCircuit]. It only logs the warnings that Config.Tolerate
// names. It refuses a weakness with a [*WeaknessError], and parameters that reach the floor at no height with a
// [*soundness.BelowFloorError].
func Compile(config Config, tables ...*air.Builder) (*Circuit, error) {
	if err := config.check(); err != nil {
		return nil, err
	}
	accepted, err := weakness.Parse(config.AcceptWeaknesses)
	if err != nil {
		return nil, fmt.Errorf("p3: Config.AcceptWeaknesses: %w", err)
	}
	written, err := collect(tables)
	if err != nil {
		return nil, err
	}
	if err := config.copyValues(written); err != nil {
		return nil, err
	}
	c := &compiled{config: config, accepted: accepted, written: written, tables: written}
	for _, b := range tables {
		c.notes = append(c.notes, notesOf(b))
	}
	if config.BlindBuses {
		c.tables = blindTables(written)
	}
	if err := c.reportMistakes(); err != nil {
		return nil, err
	}
	if err := c.commit(); err != nil {
		return nil, err
	}
	h := &handle{compiled: c}
	h.cleanup = runtime.AddCleanup(h, release, c.usual.key)
	return &Circuit{h}, nil
}

// copyValues gives a circuit its own preprocessed values, so that the caller may change the originals.
func (c *Config) copyValues(circuit *air.Circuit) error {
	var need demand
	for i := range circuit.Tables {
		need.heap += field.WordBytes * int64(len(circuit.Tables[i].Prep))
	}
	return c.withMemory(context.Background(), need, func() error {
		for i := range circuit.Tables {
			circuit.Tables[i].Prep = slices.Clone(circuit.Tables[i].Prep)
		}
		return nil
	})
}

// commit makes the usual layout.
func (c *compiled) commit() error {
	s, err := c.pack(usualShape(c.tables))
	if err != nil {
		return err
	}
	if err := checkPreprocessedHeights(s); err != nil {
		return err
	}
	if err := c.checkSecurity(s); err != nil {
		return err
	}
	key, err := c.config.newKey(s)
	if err != nil {
		return err
	}
	c.usual, err = newLayout(key)
	if err != nil {
		release(key)
	}
	return err
}

// open returns the compiled circuit, which stays open until the caller calls done.
func (c *Circuit) open() (_ *compiled, done func(), _ error) {
	if c == nil || c.handle == nil {
		return nil, nil, fmt.Errorf("%w: the circuit does not come from p3.Compile", air.ErrCircuit)
	}
	h := c.handle
	h.mu.RLock()
	if h.compiled == nil {
		h.mu.RUnlock()
		return nil, nil, ErrClosed
	}
	return h.compiled, h.mu.RUnlock, nil
}

// Close waits for the running calls, and then frees the memory of the circuit and of its copies. It may be called
// again, and always returns nil.
func (c *Circuit) Close() error {
	if c == nil || c.handle == nil {
		return nil
	}
	h := c.handle
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.compiled != nil {
		h.cleanup.Stop()
		release(h.compiled.usual.key)
		h.compiled = nil
	}
	return nil
}

// release returns the Merkle tree of a key, which lies outside the Go heap, to the operating system,
// and with it the buffers that wait for the next call.
func release(key *engine.Key) {
	key.Release()
	memory.Trim()
}

// notesOf returns a copy of a builder's notes.
func notesOf(b *air.Builder) authoring.Notes {
	notes := *air.NotesOf(b)
	notes.Periodic = maps.Clone(notes.Periodic)
	notes.AllowedLeaves = maps.Clone(notes.AllowedLeaves)
	return notes
}

// collect returns the valid circuit that the builders describe.
func collect(builders []*air.Builder) (*air.Circuit, error) {
	if len(builders) == 0 {
		return nil, fmt.Errorf("%w: a circuit needs at least one table", air.ErrCircuit)
	}
	var tables []air.Table
	widths := busWidths{}
	for i, b := range builders {
		switch {
		case b == nil || b.Field() != field.KoalaBear && b.Field() != field.BabyBear:
			return nil, fmt.Errorf("%w: table %d needs a builder from air.NewBuilder, with field.KoalaBear or field.BabyBear", air.ErrCircuit, i)
		case b.Field() != builders[0].Field():
			return nil, fmt.Errorf("%w: table %d is over %s, but table 0 is over %s", air.ErrCircuit, i, b.Field().Name(), builders[0].Field().Name())
		}
		t, notes := b.Table(), notesOf(b)
		if err := cmp.Or(checkTable(b.Field(), &t, notes), widths.add(&t, notes)); err != nil {
			return nil, fmt.Errorf("%w: table %d (%q): %w", air.ErrCircuit, i, t.Name, err)
		}
		tables = append(tables, t)
	}
	circuit := &air.Circuit{Field: builders[0].Field(), Tables: tables}
	return circuit, withUsersLimits(circuit).Validate()
}

// withUsersLimits marks the tables as packed. That selects the limits of a user's circuit, which exceed those of the
// built-in families.
func withUsersLimits(c *air.Circuit) *air.Circuit {
	marked := &air.Circuit{Field: c.Field, Tables: slices.Clone(c.Tables)}
	for i := range marked.Tables {
		marked.Tables[i].Packed = true
	}
	return marked
}

// checkTable explains the wrong uses of a builder that leave no valid table.
func checkTable(f *field.Field, t *air.Table, notes authoring.Notes) error {
	used := slices.Concat(t.Constraints, t.LookupNodes())
	switch {
	case slices.Contains(used, -1) && len(notes.Foreign) > 0:
		return atSite(errors.New("a constraint or a message has a zero air.Expr, or an expression of another table's builder"), notes.Foreign[0])
	case t.PrepWidth > 0 && len(t.Prep) == 0:
		return errors.New("the preprocessed columns have no values")
	case !f.Reduced(t.Prep):
		return errors.New("a preprocessed value is not below the modulus; make elements with Field.FromUint")
	}
	for k := range t.Periodic {
		if _, err := toElements(f, notes.Periodic[k].Values); err != nil {
			return atSite(fmt.Errorf("periodic column %d: %w", k, err), notes.Periodic[k].Site)
		}
	}
	return nil
}

// busWidths has the number of fields in the first message of each bus.
type busWidths map[string]int

// add records the buses of a table, and names the source line of a message that has another width.
func (w busWidths) add(t *air.Table, notes authoring.Notes) error {
	for k, l := range t.Lookups {
		if l.Kind == air.Local {
			continue
		}
		width := len(l.Tuples[0].Fields)
		if first, known := w[l.Bus]; known && width != first {
			return atSite(fmt.Errorf("a message has %d fields on bus %q, which carries %d", width, l.Bus, first), siteOf(notes.Lookups, k))
		}
		w[l.Bus] = width
	}
	return nil
}

// checkPreprocessedHeights checks that the preprocessed columns can be extended.
func checkPreprocessedHeights(s *system.System) error {
	for i := range s.Circuit.Tables {
		t := &s.Circuit.Tables[i]
		most := system.MaxLogRows(s.Ext.Base) - s.LogExtension(i)
		if t.PrepWidth > 0 && bits.Len(uint(t.PrepHeight()))-1 > most {
			return fmt.Errorf("%w: %s: the preprocessed columns have %d rows, but the limit is 2^%d", system.ErrHeights, s.Circuit.TableLabel(i), t.PrepHeight(), most)
		}
	}
	return nil
}

// addSalts gives the preprocessed columns of a hiding circuit salts of zero. The columns are public, and a verifier
// that compiles the circuit itself must get the same commitment.
func addSalts(s *system.System) {
	if !s.Hides() {
		return
	}
	for i := range s.Circuit.Tables {
		s.PrepSalts = append(s.PrepSalts, make([]field.Elem, s.PrepSaltElements(i)))
	}
}
