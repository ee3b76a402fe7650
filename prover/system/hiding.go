package system

import (
	"fmt"

	"rpp-node/prover/field"
)

// The usual salts have MinSalt to MaxSalt elements, and every release supports them. In a 31-bit field, a
// shorter salt can be guessed in fewer than 2^124 attempts, so it hides less.
const (
	MinSalt = 4
	MaxSalt = 8
)

// The limits of Hiding. A salt may also be 0.
const (
	MaxRandomCodewords = 1 << 16
	longestSalt        = 32
)

// Hiding returns the parameters of hiding, which are zero if the system does not hide.
func (s *System) Hiding() Hiding {
	if s.Custom == nil {
		return Hiding{}
	}
	return s.Custom.Hiding
}

// Hides reports whether the system's proofs hide the witness.
func (s *System) Hides() bool { return s.Hiding() != Hiding{} }

// LogMasking is the log of the factor by which masking lengthens a trace. It is 1 if the system
// hides, because a random row then follows every row, and 0 otherwise.
func (s *System) LogMasking() int { return bit(s.Hides()) }

// LogCosets is the log of the number of committed rows for each row of a trace.
func (s *System) LogCosets() int { return s.FRI.LogBlowup + s.LogMasking() }

// LogRoom is the log of the factor by which the prover extends a matrix in place. It is 0 if the
// system hides, because the prover then extends a masked copy.
func (s *System) LogRoom() int { return s.FRI.LogBlowup * bit(!s.Hides()) }

// RandomColumns is the number of random columns at the end of each matrix of a commitment.
func (s *System) RandomColumns(k RoundKind) int {
	if k == Preprocessed {
		return 0
	}
	return s.Hiding().RandomCodewords
}

// LeastHidingRows is the number of rows that a table needs so that its random rows outnumber the
// values that a proof reveals of each column. The bound is Plonky3's, from section 4.2 of
// https://eprint.iacr.org/2024/1037. Plonky3 0.7 does not check it, but this package does in every
// format. It is 0 if the system does not hide.
func (s *System) LeastHidingRows(table int) int {
	t := &s.Circuit.Tables[table]
	points := 1 + bit(t.MainNext || t.PrepWidth > 0 && t.PrepNext || len(t.Lookups) > 0)
	return 2 * (s.FRI.NumQueries + s.Ext.D*points) * s.LogMasking()
}

func (s *System) validateHiding() error {
	if !s.Hides() {
		return nil
	}
	h := s.Hiding()
	for _, salt := range []int{h.Salt, h.FoldSalt} {
		if salt < 0 || salt > longestSalt {
			return fmt.Errorf("%w: a salt has %d elements, want 0 to %d", ErrProtocol, salt, longestSalt)
		}
	}
	switch {
	case s.FRI.LogBlowup == 0:
		return fmt.Errorf("%w: fri.log_blowup: 0, but hiding needs at least 1", ErrProtocol)
	case h.RandomCodewords > MaxRandomCodewords:
		return fmt.Errorf("%w: there are %d random codewords, but the limit is %d", ErrProtocol, h.RandomCodewords, MaxRandomCodewords)
	case h.RandomCodewords < s.Ext.D:
		return fmt.Errorf("%w: there are %d random codewords, but an extension of degree %d needs at least %[3]d", ErrHiding, h.RandomCodewords, s.Ext.D)
	}
	for i := range s.Circuit.Tables {
		// The masks of the chunks add up to zero, so a single chunk would have no mask.
		if t := &s.Circuit.Tables[i]; t.LogChunks == 0 {
			return fmt.Errorf("%w: %s has one quotient chunk, but needs at least two", ErrHiding, s.Circuit.TableLabel(i))
		}
	}
	return nil
}

// PrepSaltElements is the number of elements in the salts of a table's preprocessed columns.
func (s *System) PrepSaltElements(table int) int64 {
	t := &s.Circuit.Tables[table]
	if t.PrepWidth == 0 {
		return 0
	}
	return int64(s.Hiding().Salt) * int64(t.PrepHeight()) << s.LogCosets()
}

// Salts holds, for each table, one salt for each committed row. It is empty for trees without salts.
type Salts [][]field.Elem

// shortTableError refuses a table that has fewer rows than LeastHidingRows.
type shortTableError struct {
	table                string // from TableLabel
	rows, least, queries int
}

func (e *shortTableError) Error() string {
	return fmt.Sprintf("%v: %s has %d rows, but %d queries need at least %d", ErrHiding, e.table, e.rows, e.queries, e.least)
}

func (e *shortTableError) Unwrap() []error { return []error{ErrHiding, ErrHeights} }
