package system

import (
	"errors"
	"fmt"
	"math/bits"

	"rpp-node/prover/field"
	"rpp-node/prover/internal/formats"
	"rpp-node/prover/system/weakness"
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

// LogInPlaceExtension is the log of the factor by which the prover extends a matrix in place. It is 0 if the
// system hides, because the prover then extends a masked copy.
func (s *System) LogInPlaceExtension() int { return s.FRI.LogBlowup * bit(!s.Hides()) }

// RandomColumns is the number of random columns at the end of each matrix of a commitment.
func (s *System) RandomColumns(k RoundKind) int {
	if k == Preprocessed {
		return 0
	}
	return s.Hiding().RandomCodewords
}

// LeastHidingRows is the number of rows that a table needs so that its random rows outnumber the
// values that a proof reveals of each column. The bound is Plonky3's, from section 4.2 of
// https://eprint.iacr.org/2024/1037. Plonky3 0.7 does not check it, but this package does, unless
// Accepted has that weakness. It is 0 if the system does not hide.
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
	case h.RandomCodewords < 1:
		return weakness.Forbid(&weakness.Error{Weakness: s.FewCodewords()[0], Cause: ErrHiding}, "the prover needs at least one")
	case h.RandomCodewords < s.Ext.D && formats.Of(s.Custom.Format).ChecksMasks: // In other formats, the user may still accept it.
		return s.refuseMasks(s.FewCodewords(), ErrHiding)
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

// ShortTables returns the tables that have fewer rows than LeastHidingRows.
func (s *System) ShortTables(logHeights []int) (found weakness.List) {
	for i, h := range logHeights {
		if least := s.LeastHidingRows(i); 1<<h < least {
			found = append(found, weakness.Weakness{
				Name: weakness.ShortTable, Table: i,
				Problem: fmt.Sprintf("%s has %d rows, but %d queries need at least %d", s.Circuit.TableLabel(i), 1<<h, s.FRI.NumQueries, least),
				Remedy:  fmt.Sprintf("pad the table to %d rows", 1<<bits.Len(uint(least-1))),
			})
		}
	}
	return found
}

// FewCodewords returns the weakness of a hiding system whose random codewords cannot mask an element of the extension.
func (s *System) FewCodewords() weakness.List {
	if !s.Hides() || s.Hiding().RandomCodewords >= s.Ext.D {
		return nil
	}
	return weakness.List{{
		Name:    weakness.FewCodewords,
		Problem: fmt.Sprintf("there are %d random codewords, but an extension of degree %d needs at least %[2]d", s.Hiding().RandomCodewords, s.Ext.D),
		Remedy:  fmt.Sprintf("use %d random codewords", s.Ext.D),
	}}
}

// refuseMasks refuses the first of some weaknesses with one name, unless the user has accepted it and the format has such proofs.
func (s *System) refuseMasks(found weakness.List, cause error) error {
	if len(found) == 0 {
		return nil
	}
	refusal := &weakness.Error{Weakness: found[0], Cause: cause}
	if format := formats.Of(s.Custom.Format); format.ChecksMasks {
		refusal.Final = "the verifier of Plonky3 " + format.Name + " rejects such a proof"
	} else if s.Accepted.Has(refusal.Name) {
		return nil
	}
	return refusal
}

// errShortTable is the cause of the refusal of a short table.
var errShortTable = errors.Join(ErrHiding, ErrHeights)
