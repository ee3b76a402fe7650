package admin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
)

// TenantsCmd administers tenants.
type TenantsCmd struct {
	List    tenantsListCmd    `cmd:"" help:"List the tenants, with what they use and their limits."`
	Show    tenantsShowCmd    `cmd:"" help:"Show a tenant's limits, disk space and users."`
	Set     tenantsSetCmd     `cmd:"" help:"Set the weight and the limits of a tenant, or the default of all tenants."`
	Suspend tenantsSuspendCmd `cmd:"" help:"Refuse a tenant's new jobs, aggregations and circuits."`
	Resume  tenantsResumeCmd  `cmd:"" help:"End a tenant's suspension."`
	Cancel  tenantsCancelCmd  `cmd:"" help:"Cancel all unfinished jobs and aggregations of a tenant."`
	Usage   tenantsUsageCmd   `cmd:"" help:"Report jobs, device time and bytes by tenant and period."`
}

// tenantFlags name a tenant.
type tenantFlags struct {
	remote.Flags
	Tenant string `arg:"" help:"Name of the tenant."`
}

// Validate keeps an empty variable from standing for all tenants, or for the caller's own tenant.
func (f *tenantFlags) Validate() error {
	if f.Tenant = strings.TrimSpace(f.Tenant); f.Tenant == "" {
		return errors.New("the name of the tenant is empty")
	}
	return nil
}

// listTenants prints the answer as JSON, or else with show.
func listTenants(e *cli.Env, f *remote.Flags, tenant string, show func(*rppv1.ListTenantsResponse) error) error {
	return f.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.List(ctx, &rppv1.ListTenantsRequest{Tenant: tenant})
		switch {
		case err != nil:
			return err
		case f.JSON:
			return output.WriteJSON(e.Out, output.ProtoJSON(resp))
		}
		return show(resp)
	})
}

type tenantsListCmd struct{ remote.Flags }

func (c *tenantsListCmd) Help() string {
	return "JOBS counts unfinished jobs, and STORED includes the space that is reserved for their proofs. A validator sees only its own " +
		"tenant.\n\nExample:\n  rpp-node tenants list --data a"
}

func (c *tenantsListCmd) Run(e *cli.Env) error {
	return listTenants(e, &c.Flags, "", func(resp *rppv1.ListTenantsResponse) error {
		t := output.NewTable(e.Out, "TENANT", "STATE", "USERS", "WEIGHT", "JOBS", "DEVICES", "STORED")
		for _, v := range resp.Tenants {
			jobs, devices, stored := tenantUse(v)
			t.Row(v.Name, tenantState(v), v.Users, v.Limits.GetWeight(), jobs, devices, stored)
		}
		return t.Flush()
	})
}

func tenantState(v *rppv1.Tenant) string {
	if v.Suspended {
		return "suspended"
	}
	return "active"
}

// tenantUse describes what a tenant uses, each with its limit if there is a limit.
func tenantUse(v *rppv1.Tenant) (jobs, devices, stored string) {
	of := func(used, limit uint64, format func(uint64) string) string {
		if limit == 0 {
			return format(used)
		}
		return format(used) + " of " + format(limit)
	}
	count := func(n uint64) string { return fmt.Sprint(n) }
	return of(uint64(v.UnfinishedJobs), uint64(v.Limits.GetJobs()), count), of(uint64(v.Devices), uint64(v.Limits.GetDevices()), count),
		of(v.StoredBytes, v.Limits.GetStoredBytes(), output.Bytes)
}

type tenantsShowCmd struct{ tenantFlags }

func (c *tenantsShowCmd) Help() string {
	return "A validator may show its own tenant.\n\nExample:\n  rpp-node tenants show acme --data a"
}

func (c *tenantsShowCmd) Run(e *cli.Env) error {
	return listTenants(e, &c.Flags, c.Tenant, func(resp *rppv1.ListTenantsResponse) error {
		for _, v := range resp.Tenants {
			if err := printTenant(e.Out, v); err != nil {
				return err
			}
		}
		fmt.Fprintln(e.Out)
		return printUsers(e.Out, resp.Users)
	})
}

func printTenant(w io.Writer, v *rppv1.Tenant) error {
	marked := func(text any, own uint64) string {
		if own == 0 {
			return fmt.Sprint(text, " (default)")
		}
		return fmt.Sprint(text)
	}
	jobs, devices, stored := tenantUse(v)
	t := output.NewTable(w)
	t.Row("tenant", v.Name)
	t.Row("  state", tenantState(v))
	if v.Suspended {
		t.Row("  suspended", fmt.Sprintf("%s by %s: %s", output.Timestamp(v.SuspendedMs), who(v.SuspendedBy), v.SuspendedReason))
	}
	t.Row("  weight", marked(v.Limits.GetWeight(), uint64(v.OwnLimits.GetWeight())))
	t.Row("  unfinished jobs", marked(jobs, uint64(v.OwnLimits.GetJobs())))
	t.Row("  devices", marked(devices, uint64(v.OwnLimits.GetDevices())))
	t.Row("  stored", marked(stored, v.OwnLimits.GetStoredBytes()))
	t.Row("    witnesses", output.Bytes(v.WitnessBytes))
	t.Row("    proofs", output.Bytes(v.ProofBytes))
	t.Row("    circuits", output.Bytes(v.CircuitBytes))
	t.Row("    reserved", output.Bytes(v.ReservedBytes))
	if v.UnusedBytes > 0 {
		t.Row("  unused", output.Bytes(v.UnusedBytes)+" of the stored files belong to no job or circuit, and count until they expire")
	}
	return t.Flush()
}

type clusterUsersCmd struct {
	remote.Flags
	Tenant string `help:"List only the validators of this tenant. Default: all users that you are allowed to see." placeholder:"TENANT"`
}

func (c *clusterUsersCmd) Help() string {
	return "'rpp-node cluster remove' takes the name or the ID of a user.\n\nExample:\n  rpp-node cluster users --tenant acme --data a"
}

func (c *clusterUsersCmd) Run(e *cli.Env) error {
	return listTenants(e, &c.Flags, c.Tenant, func(resp *rppv1.ListTenantsResponse) error { return printUsers(e.Out, resp.Users) })
}

func printUsers(w io.Writer, users []*rppv1.User) error {
	t := output.NewTable(w, "USER", "ROLE", "TENANT", "JOINED", "ID")
	for _, u := range users {
		t.Row(u.Name, u.Role, u.Tenant, output.Timestamp(u.JoinedMs), output.Cell{Long: u.Id, Short: fmt.Sprintf("%.16s", u.Id)})
	}
	return t.Flush()
}

// byteLimit is a size that may be 0.
type byteLimit cli.ByteSize

// UnmarshalText implements encoding.TextUnmarshaler.
func (b *byteLimit) UnmarshalText(text []byte) error {
	if *b = 0; strings.TrimSpace(string(text)) == "0" {
		return nil
	}
	return (*cli.ByteSize)(b).UnmarshalText(text)
}

type tenantsSetCmd struct {
	tenantFlags
	Weight  *uint32    `placeholder:"N" help:"Share of the devices, from 1 to 1000, relative to the other tenants that have waiting jobs. The default is 1."`
	Jobs    *uint32    `placeholder:"N" help:"Limit on unfinished jobs. The default is limits.tenant_jobs."`
	Devices *uint32    `placeholder:"N" help:"Limit on the devices that work for the tenant at one time. By default, there is no limit."`
	Stored  *byteLimit `placeholder:"SIZE" help:"Limit on the witnesses, proofs, circuits and reservations on each voter, such as 20GiB. The default follows the free space."`
}

func (c *tenantsSetCmd) Help() string {
	return "A limit that you do not name stays as it is, and 0 restores its default. The tenant '*' sets the default of all tenants. " +
		"Jobs and bytes beyond a new limit stay.\n\nExamples:\n  rpp-node tenants set acme --weight 3 --stored 20GiB --data a\n" +
		"  rpp-node tenants set '*' --devices 8 --data a"
}

func (c *tenantsSetCmd) Run(e *cli.Env) error {
	req := &rppv1.SetTenantRequest{Tenant: c.Tenant, Weight: c.Weight, Jobs: c.Jobs, Devices: c.Devices}
	if c.Stored != nil {
		req.StoredBytes = new(uint64(*c.Stored))
	} else if c.Weight == nil && c.Jobs == nil && c.Devices == nil {
		return exit.UsageError(errors.New("specify at least one of --weight, --jobs, --devices and --stored"))
	}
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.Set(ctx, req)
		if err != nil {
			return err
		}
		warnIfUnknown(e, c.Tenant, resp.Unknown)
		whose, l := "tenant "+c.Tenant, resp.Tenant.GetOwnLimits()
		if c.Tenant == fsm.DefaultTenant {
			whose = "tenants without their own settings"
		}
		set := func(value uint64, text any) any {
			if value == 0 {
				return "default"
			}
			return text
		}
		return c.Show(e, resp, "%s: weight %v, jobs %v, devices %v, stored %v", whose, set(uint64(l.GetWeight()), l.GetWeight()),
			set(uint64(l.GetJobs()), l.GetJobs()), set(uint64(l.GetDevices()), l.GetDevices()), set(l.GetStoredBytes(), output.Bytes(l.GetStoredBytes())))
	})
}

func warnIfUnknown(e *cli.Env, tenant string, unknown bool) {
	if unknown {
		fmt.Fprintf(e.Err, "warning: tenant %s has no user, job or circuit yet; check its name with 'rpp-node tenants list'\n", tenant)
	}
}

type tenantsSuspendCmd struct {
	tenantFlags
	Reason string `required:"" help:"Reason for the suspension. The tenant sees it in each refusal." placeholder:"TEXT"`
}

func (c *tenantsSuspendCmd) Help() string {
	return "The tenant's accepted jobs continue, and it can still fetch its proofs. To end those jobs, run 'rpp-node tenants cancel' " +
		"afterwards.\n\nExample:\n  rpp-node tenants suspend acme --reason unpaid --data a"
}

func (c *tenantsSuspendCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: c.Tenant, Reason: c.Reason})
		if err != nil {
			return err
		}
		warnIfUnknown(e, c.Tenant, resp.Unknown)
		if strings.Count(plaintext.Screen(c.Reason, len(c.Reason)), "?") > strings.Count(c.Reason, "?") {
			fmt.Fprintf(e.Err, "warning: --reason has control or invisible characters, which refusals show as question marks: %s\n", plaintext.Quote(c.Reason))
		}
		return c.Show(e, resp, "tenant %s is suspended; unfinished jobs that continue: %d", c.Tenant, resp.Tenant.GetUnfinishedJobs())
	})
}

type tenantsResumeCmd struct{ tenantFlags }

func (c *tenantsResumeCmd) Help() string {
	return "Under dual control, the command needs approval.\n\nExample:\n  rpp-node tenants resume acme --data a"
}

func (c *tenantsResumeCmd) Run(e *cli.Env) error {
	return c.Call(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.Suspend(ctx, &rppv1.SuspendTenantRequest{Tenant: c.Tenant, Resume: true})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "tenant %s is active", c.Tenant)
	})
}

type tenantsCancelCmd struct{ tenantFlags }

func (c *tenantsCancelCmd) Help() string {
	return "A job that another tenant has also requested continues for that tenant. A validator may cancel the jobs of its own tenant.\n\n" +
		"Example:\n  rpp-node tenants cancel acme --data a"
}

func (c *tenantsCancelCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		resp, err := to.Tenants.CancelJobs(ctx, &rppv1.CancelTenantJobsRequest{Tenant: c.Tenant})
		if err != nil {
			return err
		}
		return c.Show(e, resp, "cancelled jobs of tenant %s: %d", c.Tenant, resp.Cancelled)
	})
}
