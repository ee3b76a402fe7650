package local

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// checkPublicValues compares what Get says about a released job with the job's statement file.
func (c *circuitWorld) checkPublicValues(ctx context.Context, t *testing.T, g golden, job *rppv1.Job) {
	var got, want []string
	resp := must(c.acme.Jobs.Get(ctx, &rppv1.GetRequest{Id: job.Id, PublicValues: true}))(t)
	for _, v := range resp.Job.Spec.Statement {
		got = append(got, "["+v.Value+"]")
	}
	statement := must(g.Circuit.Circuit().ReadStatement(bytes.NewReader(g.Statement), int64(len(g.Statement))))(t)
	for _, values := range statement.Values().Publics {
		if len(values) > 0 {
			want = append(want, fmt.Sprint(values))
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: the public values are %v, want %v", g.Name, got, want)
	}
}
