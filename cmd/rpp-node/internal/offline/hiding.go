package offline

import (
	"errors"
	"fmt"
	"io"
	"math/bits"
	"slices"

	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
	"rpp-node/prover/usercircuit/custom"
)

// hidingResult is how a circuit hides its witness. The results of prove, verify and inspect omit
// it for a circuit that does not hide.
type hidingResult struct {
	RandomCodewords int      `json:"random_codewords"`
	Salt            int      `json:"salt"`
	FRISalt         int      `json:"fri_salt"`
	LeastLogHeights []int    `json:"least_log_heights"` // by table
	Warnings        []string `json:"warnings"`
}

// describeHiding returns nil for a circuit that does not hide.
func describeHiding(s custom.Circuit) *hidingResult {
	if !s.Scheme().Hides() {
		return nil
	}
	h := s.Scheme().Hiding
	r := &hidingResult{RandomCodewords: h.RandomCodewords, Salt: h.Salt, FRISalt: h.FoldSalt, Warnings: hidingWarnings(s)}
	for _, t := range s.Tables() {
		r.LeastLogHeights = append(r.LeastLogHeights, bits.Len(uint(t.LeastHidingRows-1)))
	}
	return r
}

// String is the line that a person sees.
func (r *hidingResult) String() string {
	if r == nil {
		return "Hiding: no, a proof may reveal information about its witness"
	}
	least, most := slices.Min(r.LeastLogHeights), slices.Max(r.LeastLogHeights)
	rows := fmt.Sprintf("2^%d rows in each table", least)
	if most > least {
		rows = fmt.Sprintf("2^%d rows in each table, and 2^%d in a table that has lookups or reads the next row", least, most)
	}
	return fmt.Sprintf("Hiding: %d random codewords, salts of %d elements (%d in FRI's trees); the queries need at least %s",
		r.RandomCodewords, r.Salt, r.FRISalt, rows)
}

// hidingWarnings describes the weaknesses that can leak a witness at every height.
func hidingWarnings(s custom.Circuit) []string {
	warnings := []string{}
	for _, w := range s.Weaknesses(nil, weakness.Leaks) {
		warnings = append(warnings, w.String())
	}
	return warnings
}

// Warn prints a warning for each weakness.
func Warn(w io.Writer, weaknesses weakness.List) {
	for _, found := range weaknesses {
		fmt.Fprintf(w, "warning: %s\n", found)
	}
}

// referToWarning keeps the error of a proof with too few bits from repeating a warning that has been printed.
func referToWarning(err error, warning string) error {
	if below, ok := errors.AsType[*soundness.BelowFloorError](err); ok && warning != "" {
		below.Remedy = "correct the flaw that the warning describes"
	}
	return err
}
