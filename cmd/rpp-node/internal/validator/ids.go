package validator

import (
	"context"
	"encoding/hex"
	"io"
	"math"
	"slices"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/caller"
	"rpp-node/cluster/fault"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// jobIDs returns the whole IDs of jobs. It lists the jobs at most once, and only if an ID is shortened. The list
// has no limit, because an older job can make the digits ambiguous.
func jobIDs(ctx context.Context, from *caller.Caller, cleaned []string) (ids [][]byte, err error) {
	var known [][]byte
	ids = make([][]byte, len(cleaned))
	for i, digits := range cleaned {
		if len(digits) == cli.IDDigits {
			ids[i], err = hex.DecodeString(digits)
		} else {
			if known == nil {
				req := &rppv1.ListRequest{}
				if len(cleaned) == 1 {
					req.Search = digits
				}
				jobs, err := remote.ListJobs(ctx, from, req, math.MaxInt)
				if err != nil {
					return nil, err
				}
				for _, job := range jobs {
					known = append(known, job.Id)
				}
			}
			ids[i], err = cli.CompleteID("job", digits, known, fault.CodeNoJob)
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
	if slices.ContainsFunc(cleaned, func(id string) bool { return id != "" && len(id) < cli.IDDigits }) {
		_ = output.Line(w, 0, "note: the cluster has completed a shortened job ID; if you do not trust the cluster, give all %d digits", cli.IDDigits)
	}
}

// idCell is an ID in a table, which a narrow terminal shortens.
func idCell(id []byte) output.Cell {
	return output.Cell{Long: hex.EncodeToString(id), Short: output.ShortHex(id)}
}
