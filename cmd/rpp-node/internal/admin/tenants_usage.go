package admin

import (
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

type tenantsUsageCmd struct {
	remote.Flags
	Tenant string   `help:"Report only this tenant. Default: all tenants that you are allowed to see." placeholder:"TENANT"`
	Period string   `help:"Length of a period in UTC: hour, day, month or total. Default: day." enum:"hour,day,month,total" default:"day"`
	Since  cli.Time `help:"Start of the report: a duration before now, such as 7d, or a timestamp. Default: as far back as the periods are kept." placeholder:"TIME"`
	Until  cli.Time `help:"End of the report. Default: now." placeholder:"TIME"`
	CSV    bool     `name:"csv" help:"Print the result as CSV."`
}

func (c *tenantsUsageCmd) Help() string {
	return "The cluster keeps hours for 3 days, days for 400 days, and totals for ever. It widens the range to whole hours or days. Device time " +
		"includes attempts that gave no proof.\n\nExamples:\n  rpp-node tenants usage --period hour --since 24h --data a\n" +
		"  rpp-node tenants usage --period month --csv --data a > usage.csv"
}

func (c *tenantsUsageCmd) Run(e *cli.Env) error {
	req := &rppv1.UsageRequest{Tenant: c.Tenant, Period: c.Period}
	if !c.Since.IsZero() {
		req.SinceMs = c.Since.UnixMilli()
	}
	if !c.Until.IsZero() {
		req.UntilMs = c.Until.UnixMilli()
	}
	switch {
	case c.CSV && c.JSON:
		return exit.UsageError(errors.New("--csv and --json cannot be used together"))
	case !c.Until.IsZero() && req.UntilMs <= req.SinceMs:
		return exit.UsageError(errors.New("--until must be later than --since"))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.Usage(ctx, req)
		if err != nil {
			return err
		}
		if req.SinceMs != 0 && resp.SinceMs > req.SinceMs {
			fmt.Fprintf(e.Err, "warning: the report starts at %s, because the cluster has merged earlier records into longer periods\n", minute(resp.SinceMs))
		}
		switch {
		case c.JSON:
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		case c.CSV:
			return writeUsageCSV(e.Out, resp.Usage)
		}
		t := output.NewTable(e.Out, "FROM", "UNTIL", "TENANT", "JOBS", "PROOFS", "DEVICE TIME", "WITNESS BYTES", "PROOF BYTES")
		for _, u := range resp.Usage {
			busy := (time.Duration(u.DeviceMs) * time.Millisecond).Round(100 * time.Millisecond)
			t.Row(minute(u.StartMs), minute(u.EndMs), u.Tenant, u.Jobs, u.Proofs, output.Duration(busy), output.Bytes(u.WitnessBytes), output.Bytes(u.ProofBytes))
		}
		return t.Flush()
	})
}

func minute(ms int64) string { return fmt.Sprintf("%.16s", output.Timestamp(ms)) }

func writeUsageCSV(w io.Writer, usage []*rppv1.TenantUsage) error {
	stamp := func(ms int64) string { return time.UnixMilli(ms).UTC().Format(time.RFC3339) }
	rows := [][]string{{"start", "end", "tenant", "jobs", "proofs", "device_seconds", "witness_bytes", "proof_bytes"}}
	for _, u := range usage {
		rows = append(rows, CSVCells(stamp(u.StartMs), stamp(u.EndMs), u.Tenant, fmt.Sprint(u.Jobs), fmt.Sprint(u.Proofs),
			fmt.Sprintf("%.3f", float64(u.DeviceMs)/1000), fmt.Sprint(u.WitnessBytes), fmt.Sprint(u.ProofBytes)))
	}
	return csv.NewWriter(w).WriteAll(rows)
}
