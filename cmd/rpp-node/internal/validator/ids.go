package validator

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/prover/plaintext"
)

const (
	// The ID of a job or an aggregation has idDigits hexadecimal digits. A user types at least idDigitsLeast of them.
	idDigits, idDigitsLeast = 64, 8
)

// cleanID removes what copying may have added to an ID. It converts a whole ID in base64, as the API's JSON has it, to hexadecimal.
func cleanID(typed string) string {
	if id, err := base64.StdEncoding.DecodeString(strings.TrimSpace(typed)); err == nil && len(id) == idDigits/2 {
		return hex.EncodeToString(id)
	}
	return strings.ToLower(strings.Trim(strings.TrimSpace(typed), ".…"))
}

// cleanIDs cleans each of the IDs in place, and refuses a text that is not the beginning of an ID. The error calls
// the IDs' subject what.
func cleanIDs(what string, typed []string) error {
	for i := range typed {
		typed[i] = cleanID(typed[i])
		if n := len(typed[i]); n < idDigitsLeast || n > idDigits || strings.Trim(typed[i], "0123456789abcdef") != "" {
			return exit.UsageError(fmt.Errorf("%s %s: the ID must have %d hexadecimal digits, or at least the first %d; the subcommand 'list' shows the IDs", what, plaintext.Quote(typed[i]), idDigits, idDigitsLeast))
		}
	}
	return nil
}

// completeID returns the only one of the IDs that starts with the digits. If there is none, the error has the code missing.
func completeID(what, digits string, ids [][]byte, missing fault.Code) (found []byte, err error) {
	for _, id := range ids {
		switch {
		case !strings.HasPrefix(hex.EncodeToString(id), digits):
		case found != nil:
			return nil, exit.UsageError(fmt.Errorf("%s %s: several %[1]s IDs start with these digits, such as %[3]x and %x", what, digits, found, id))
		default:
			found = id
		}
	}
	if found == nil {
		return nil, fault.New(missing, "no %s ID starts with %s", what, digits)
	}
	return found, nil
}

// jobIDs returns the whole IDs of jobs. It lists the jobs at most once, and only if an ID is shortened. The list
// has no limit, because an older job can make the digits ambiguous.
func jobIDs(ctx context.Context, from *caller.Caller, cleaned []string) (ids [][]byte, err error) {
	var known [][]byte
	ids = make([][]byte, len(cleaned))
	for i, digits := range cleaned {
		if len(digits) == idDigits {
			ids[i], err = hex.DecodeString(digits)
		} else {
			if known == nil {
				listing := &proofsListCmd{Limit: math.MaxInt}
				if len(cleaned) == 1 {
					listing.search = digits
				}
				jobs, err := listing.list(ctx, from)
				if err != nil {
					return nil, err
				}
				for _, job := range jobs {
					known = append(known, job.Id)
				}
			}
			ids[i], err = completeID("job", digits, known, fault.CodeNoJob)
		}
		if err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// noteCompleted tells the user if a result is verified against an ID that the cluster has chosen. A dishonest cluster
// can find another job whose ID has the same first digits.
func noteCompleted(w io.Writer, cleaned ...string) {
	if slices.ContainsFunc(cleaned, func(id string) bool { return id != "" && len(id) < idDigits }) {
		_ = output.Line(w, 0, "note: the cluster has completed a shortened job ID; if you do not trust the cluster, give all %d digits", idDigits)
	}
}

// idCell is an ID in a table, which a narrow terminal shortens.
func idCell(id []byte) output.Cell {
	return output.Cell{Long: hex.EncodeToString(id), Short: output.ShortHex(id)}
}
