package system

import (
	"fmt"
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/system/weakness"
)

// FRIParams are the parameters of the low-degree test. The package that declares them is not public, so a program
// names them through this package.
type FRIParams = fri.Params

// SeedElements is the number of base elements observed first, if any are.
const SeedElements = 8

// System is one statement's fixed part.
type System struct {
	Circuit *air.Circuit
	Ext     *field.Ext
	Hash    merkle.Kind
	FRI     fri.Params
	Seed    []field.Elem
	Layout  *lookup.Layout

	// PrepCap is the commitment to the preprocessed columns of all tables, nil if there
	// are none. It belongs to the key.
	PrepCap []merkle.Digest
	// PrepSalts are the salts under PrepCap. Only the prover of a hiding circuit needs them.
	PrepSalts Salts

	// Custom is the protocol of a user's circuit. It is nil for the protocol of the built-in
	// families: batch-stark in format 0.7 with the default constants.
	Custom *Protocol

	// Accepted has the weaknesses that the user has accepted. It is no part of a definition, and changes no proof.
	Accepted weakness.Set
}

// New validates the parts and lays out the lookups. The preprocessed commitment is
// added by the key.
func New(c *air.Circuit, x *field.Ext, hash merkle.Kind, p fri.Params, seed []field.Elem) (*System, error) {
	if err := validateCircuit(c, x); err != nil {
		return nil, err
	}
	if err := p.Validate(); err != nil {
		return nil, err
	}
	if len(seed) != 0 && len(seed) != SeedElements {
		return nil, fmt.Errorf("%w: %d", ErrSeed, len(seed))
	}
	s := &System{Circuit: c, Ext: x, Hash: hash, FRI: p, Seed: seed, Layout: lookup.New(c)}
	for i := range s.Layout.Tables {
		if lc := s.Layout.Tables[i].LogChunks; lc > p.LogBlowup {
			return nil, fmt.Errorf("%w: %s needs 2^%d chunks, but fri.log_blowup is %d; lower the degree or raise the blow-up",
				ErrQuotientDegree, c.TableLabel(i), lc, p.LogBlowup)
		}
	}
	return s, nil
}

// NewCustom is New for a user's circuit, whose tables are packed (lookup.Pack). The limits are
// Plonky3's own, and the quotient may have more chunks than the blow-up. Like Plonky3, it refuses a
// local lookup whose messages differ in width, with an error that wraps lookup.ErrUnsound.
func NewCustom(c *air.Circuit, x *field.Ext, hash merkle.Kind, p fri.Params, protocol Protocol) (*System, error) {
	s, err := OpenCustom(c, x, hash, p, protocol)
	if err != nil {
		return nil, err
	}
	if err := lookup.CheckWidths(c); err != nil {
		return nil, fmt.Errorf("%w: %w", air.ErrCircuit, err)
	}
	return s, nil
}

// OpenCustom is NewCustom for a circuit that already exists, such as a stored definition. It accepts
// an unsound lookup, for which key.Analyse reports a warning and no proven bits.
func OpenCustom(c *air.Circuit, x *field.Ext, hash merkle.Kind, p fri.Params, protocol Protocol) (*System, error) {
	if err := validateCircuit(c, x); err != nil {
		return nil, err
	}
	if !c.Packed() {
		return nil, fmt.Errorf("%w: the tables of a user's circuit must be packed", air.ErrCircuit)
	}
	s := &System{Circuit: c, Ext: x, Hash: hash, FRI: p, Custom: &protocol}
	if err := s.ValidateParameters(); err != nil {
		return nil, err
	}
	s.Layout = lookup.New(c)
	return s, nil
}

func validateCircuit(c *air.Circuit, x *field.Ext) error {
	if err := required.NonNil("circuit", c); err != nil {
		return err
	}
	if err := c.Validate(); err != nil {
		return err
	}
	if x == nil || x.Base != c.Field {
		return fmt.Errorf("%w: degree: the circuit's field has no extension of this degree", air.ErrCircuit)
	}
	return nil
}

// ValidateParameters refuses FRI parameters, or a protocol, that are out of range.
func (s *System) ValidateParameters() error {
	if s.Custom == nil {
		return s.FRI.Validate()
	}
	if err := s.FRI.ValidateCustom(); err != nil {
		return err
	}
	if f := formats.Of(s.Custom.Format); s.FRI.LogBlowup < f.MinLogBlowup {
		return fmt.Errorf("%w: fri.log_blowup: %d, but format %s needs at least %d", fri.ErrParams, s.FRI.LogBlowup, f.Name, f.MinLogBlowup)
	}
	if err := s.Custom.validate(s.Circuit, s.Hash); err != nil {
		return err
	}
	return s.validateHiding()
}

// HasPreprocessed reports whether any table has preprocessed columns.
func (s *System) HasPreprocessed() bool {
	for i := range s.Circuit.Tables {
		if s.Circuit.Tables[i].PrepWidth > 0 {
			return true
		}
	}
	return false
}

// MaxLogRows is the log of the most rows that an extended matrix or a quotient domain may have. They
// must form a subgroup, and the transcript must be able to draw one of them.
func MaxLogRows(f *field.Field) int { return min(f.TwoAdicity(), challenger.MaxBits) }

// CheckHeights refuses heights that the circuit, the parameters or the field rule out,
// before anything is hashed.
func (s *System) CheckHeights(logHeights []int) error { return s.checkHeights(logHeights, true) }

// CheckProvable is CheckHeights for the prover. It lets a user's circuit have tables that are
// shorter than the Merkle cap, as Plonky3 does. Nothing binds the rows of such a table, so our
// verifier refuses the proof unless Accepted has that weakness. In a hiding circuit such a table may not have preprocessed columns: the
// masks depend on those only through their commitment, so two different proofs could share masks.
func (s *System) CheckProvable(logHeights []int) error {
	return s.checkHeights(logHeights, s.Custom == nil)
}

func (s *System) checkHeights(logHeights []int, belowCap bool) error {
	if len(logHeights) != len(s.Circuit.Tables) {
		return fmt.Errorf("%w: %d heights for %d tables", ErrHeights, len(logHeights), len(s.Circuit.Tables))
	}
	logDomain := MaxLogRows(s.Ext.Base)
	if s.Custom == nil {
		logDomain = min(logDomain, fri.MaxLogHeight)
	}
	if err := s.refuseMasks(s.FewCodewords(), ErrHiding); err != nil {
		return err
	}
	for i, h := range logHeights {
		t, top := &s.Circuit.Tables[i], logDomain-s.LogExtension(i)
		switch {
		case h < 0 || h > top:
			return fmt.Errorf("%w: %s: 2^%d rows, but the limit is 2^%d", ErrHeights, s.Circuit.TableLabel(i), h, top)
		case t.PrepWidth > 0 && 1<<h != t.PrepHeight():
			return fmt.Errorf("%w: %s: 2^%d rows, but its preprocessed columns have %d", ErrHeights, s.Circuit.TableLabel(i), h, t.PrepHeight())
		case s.FRI.LogFinalPolyLen > 0 && h+s.LogMasking() <= s.FRI.LogFinalPolyLen:
			return fmt.Errorf("%w: %s: 2^%d rows, need more than the final polynomial's 2^%d coefficients", ErrHeights, s.Circuit.TableLabel(i), h, s.FRI.LogFinalPolyLen)
		}
	}
	if err := s.refuseMasks(s.ShortTables(logHeights), errShortTable); err != nil {
		return err
	}
	for _, w := range s.TablesBelowCap(logHeights) {
		switch {
		case s.Custom == nil:
			return fmt.Errorf("%w: %s", ErrHeights, w.Problem)
		case s.Hides() && s.Circuit.Tables[w.Table].PrepWidth > 0:
			return &weakness.Error{Weakness: w, Final: "two hiding proofs could then share their masks", Cause: ErrHeights}
		case belowCap:
			return &weakness.Error{Weakness: w, Cause: ErrHeights}
		}
	}
	return s.Layout.CheckHeights(s.Circuit.Field, logHeights)
}

// TablesBelowCap returns the tables that have fewer committed rows than the Merkle cap has digests. Such a matrix
// joins the tree above the cap, where nobody looks, so its rows are the prover's choice.
func (s *System) TablesBelowCap(logHeights []int) (found weakness.List) {
	if len(logHeights) == 0 {
		return nil
	}
	least := min(s.FRI.CapHeight-s.LogCosets(), slices.Max(logHeights))
	for i, h := range logHeights {
		if h < least {
			found = append(found, weakness.Weakness{
				Name: weakness.TableBelowCap, Table: i,
				Problem: fmt.Sprintf("%s has 2^%d rows, but the Merkle cap of fri.cap_height %d binds only tables of at least 2^%d", s.Circuit.TableLabel(i), h, s.FRI.CapHeight, least),
				Remedy:  fmt.Sprintf("lower cap_height to %d or pad every table to at least %d rows", slices.Min(logHeights)+s.LogCosets(), 1<<least),
			})
		}
	}
	return found
}

// LogExtension is the log of the largest factor by which the columns of a table are extended: the
// number of committed cosets, or the number of quotient chunks if that is larger.
func (s *System) LogExtension(table int) int {
	return max(s.LogCosets(), s.Layout.Tables[table].LogChunks)
}

// CheckPeriodic refuses periodic columns that do not fit the tables, whose heights have been checked.
func (s *System) CheckPeriodic(periodic air.Periodic, logHeights []int) error {
	return s.Circuit.CheckPeriodic(periodic, func(table int) int { return 1 << logHeights[table] })
}

// CheckPublics refuses lists of public values of the wrong lengths.
func (s *System) CheckPublics(publics [][]field.Elem) error {
	if len(publics) != len(s.Circuit.Tables) {
		return fmt.Errorf("%w: %d lists for %d tables", ErrPublics, len(publics), len(s.Circuit.Tables))
	}
	for i, p := range publics {
		if t := &s.Circuit.Tables[i]; len(p) != t.Publics {
			return fmt.Errorf("%w: %s: %d, want %d", ErrPublics, s.Circuit.TableLabel(i), len(p), t.Publics)
		}
	}
	return nil
}
