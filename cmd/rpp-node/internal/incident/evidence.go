package incident

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/internal/overwrite"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
	"rpp-node/prover/platform/plaintext"
)

// EvidenceCmd is 'rpp-node evidence', the group of commands that collect and verify signed bundles
// for auditors.
type EvidenceCmd struct {
	Collect evidenceCollectCmd `cmd:"" help:"Collect the cluster's status, metrics and audit logs into an archive (a bundle) that is signed with your identity."`
	Verify  evidenceVerifyCmd  `cmd:"" help:"Verify an evidence bundle. Exits with code 1 if anything in the bundle was changed."`
}

type evidenceCollectCmd struct {
	remote.Flags
	Out   string   `short:"o" required:"" help:"File to write the bundle to, in tar.gz format." type:"output" replaces:"evidence"`
	Paths []string `arg:"" optional:"" name:"path" help:"Extra files and directories to include, such as test logs, summaries and dashboards."`
	overwrite.Flag
}

func (c *evidenceCollectCmd) Help() string {
	return "The bundle is a tar.gz archive. It contains the cluster's status, incidents and quarantines; the health, " +
		"metrics and audit log of each voter; the files that you name; and a manifest with the checksum of every " +
		"file.\n\nExample:\n  rpp-node evidence collect -o evidence.tar.gz summaries docs/dashboards --data a"
}

func (c *evidenceCollectCmd) Run(e *cli.Env) error {
	return c.CallLong(func(ctx context.Context, to *caller.Caller) error {
		m, err := collect(ctx, to, &rppv1.ReadAuditRequest{})
		if err != nil {
			return err
		}
		for _, path := range c.Paths {
			if path, err = cli.ExpandHome(path); err != nil {
				return exit.UsageError(err)
			}
			if err := addPath(m, path); err != nil {
				return err
			}
		}
		return pack(e, to, m, c.Out, c.JSON)
	})
}

// DeclareFiles adds the extra files. A bundle may replace an earlier bundle among them, which it then contains.
func (c *evidenceCollectCmd) DeclareFiles(f *overwrite.Files) {
	const role = "<path>"
	for _, path := range c.Paths {
		if path, err := cli.ExpandHome(path); err == nil { // Run reports the error.
			f.Inputs = append(f.Inputs, overwrite.File{Role: role, Path: path, Tree: true})
		}
	}
	f.MayReplace = func(out, in overwrite.File) bool { return in.Role == role && out.HasOwnKind() }
}

// errorSuffix ends the name of a file that says why a voter's part is missing or incomplete.
const errorSuffix = ".error.txt"

// missingParts lists the parts that the voters did not deliver.
func (m *Manifest) missingParts() []string {
	parts := []string{}
	for _, f := range m.Files {
		if part, failed := strings.CutSuffix(f.Name, errorSuffix); failed && strings.HasPrefix(part, "nodes/") {
			parts = append(parts, part)
		}
	}
	return parts
}

// pack signs and writes a bundle.
func pack(e *cli.Env, to *caller.Caller, m *Manifest, out string, asJSON bool) error {
	if err := fileio.WritePrivateStream(out, func(w io.Writer) error { return m.Write(w, to.Sign) }); err != nil {
		return err
	}
	missing := m.missingParts()
	if len(missing) > 0 {
		_ = output.Line(e.Err, 0, "warning: the bundle lacks %s; its files *%s give the reasons", strings.Join(missing, ", "), errorSuffix)
	}
	if asJSON {
		return output.WriteJSON(e.Out, struct {
			*Manifest
			Missing []string `json:"missing"`
		}{m, missing})
	}
	_, err := fmt.Fprintf(e.Out, "%s: %s, signed by %s\n", out, output.Count(len(m.Files), "file"), m.By)
	return err
}

// collect asks every voter. One that does not answer is no reason to have nothing: what it
// said instead is in its place.
func collect(ctx context.Context, to *caller.Caller, of *rppv1.ReadAuditRequest) (*Manifest, error) {
	incidents, err := to.Incidents.ListIncidents(ctx, &rppv1.ListIncidentsRequest{})
	if err != nil {
		return nil, err
	}
	quarantine, err := to.Cluster.ListQuarantine(ctx, &rppv1.ListQuarantineRequest{})
	if err != nil {
		return nil, err
	}
	// The status is read last, because the calls above wait for a leader, and only a leader knows all voters.
	s, err := remote.ClusterStatus(ctx, to)
	if err != nil {
		return nil, err
	}
	m := &Manifest{Cluster: s.Cluster, MadeMS: time.Now().UnixMilli(), By: to.Identity.URI()}
	for name, value := range map[string]any{
		"cluster/status.json": output.ProtoJSON(s), "cluster/incidents.json": output.ProtoJSON(incidents), "cluster/quarantine.json": output.ProtoJSON(quarantine),
	} {
		var b bytes.Buffer
		if err := output.WriteJSON(&b, value); err != nil {
			return nil, err
		}
		m.Add(name, b.Bytes())
	}
	defer to.ResetAddresses()
	for _, v := range s.Members {
		if v.Role != identity.Voter.String() {
			continue
		}
		for name, page := range map[string]string{"status.json": "/status/node", "health.json": "/health", "metrics.txt": "/metrics"} {
			b, err := to.Page(ctx, v.ApiAddress, page)
			if err != nil {
				name, b = name+errorSuffix, []byte(err.Error()+"\n")
			}
			m.Add("nodes/"+v.Name+"/"+name, b)
		}
		to.SetAddresses([]string{v.ApiAddress})
		var log bytes.Buffer
		one := api.WithStallLimit(ctx, api.StallLimit{After: nodeTimeout})
		err := admin.ReadAudit(one, to, of, func(lines []byte) error { log.Write(lines); return nil })
		m.Add("nodes/"+v.Name+"/audit.jsonl", log.Bytes())
		if err != nil {
			m.Add("nodes/"+v.Name+"/audit"+errorSuffix, []byte(err.Error()+"\n"))
		}
	}
	return m, nil
}

// nodeTimeout bounds the wait for one node of several.
const nodeTimeout = time.Minute

// addPath adds a file, or all regular files below a folder, under files/ and its own name.
func addPath(m *Manifest, path string) error {
	path, err := filepath.Abs(path) // Now . and .. have names too.
	if err != nil {
		return err
	}
	top := freeName(m, "files/"+strings.ToValidUTF8(cmp.Or(strings.TrimPrefix(filepath.Base(path), "/"), "root"), "_"))
	if path, err = filepath.EvalSymlinks(path); err != nil {
		return exit.UsageError(err)
	}
	return filepath.WalkDir(path, func(name string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		freeBytes := m.FreeBytes()
		if freeBytes < 0 {
			return exit.UsageError(fmt.Errorf("%s: the bundle is full; name fewer files", name))
		}
		b, err := fileio.Read(name, freeBytes)
		if err != nil {
			return err
		}
		below, err := filepath.Rel(path, name)
		if err != nil {
			return err
		}
		m.Add(strings.ToValidUTF8(filepath.ToSlash(filepath.Join(top, below)), "_"), b)
		return nil
	})
}

// freeName returns name, or name-2, name-3 and so on if the bundle has a file or folder of that name.
func freeName(m *Manifest, name string) string {
	free := name
	taken := func(f File) bool { return strings.HasPrefix(f.Name+"/", free+"/") }
	for n := 2; slices.ContainsFunc(m.Files, taken); n++ {
		free = fmt.Sprintf("%s-%d", name, n)
	}
	return free
}

type evidenceVerifyCmd struct {
	File string `arg:"" help:"Bundle to verify, written by 'evidence collect' or 'incident export'." type:"path"`
	Root string `help:"Digest of the root certificate that the signer's certificate must chain to, as 'root show' prints it, or the SHA-256 of that certificate. Default: accept any root, and print its digest." placeholder:"HEX" type:"id"`
	JSON bool   `help:"Print the result as JSON."`
}

func (c *evidenceVerifyCmd) Help() string {
	return "The command works offline, and prints 'sound' if the bundle is intact. To confirm which cluster the " +
		"bundle comes from, get the digest of the root certificate from that cluster's operator, who runs 'rpp-node root show'. Then pass it with" +
		" --root, or compare it with the digest that the command prints.\n\nExample:\n  rpp-node evidence verify " +
		"evidence.tar.gz"
}

func (c *evidenceVerifyCmd) Run(e *cli.Env) error {
	if c.Root != "" && (!cli.BeginsID(c.Root) || len(c.Root) != cli.IDDigits) {
		return exit.UsageError(fmt.Errorf("--root: %s: expected all %d hexadecimal digits of the digest that 'rpp-node root show' prints", plaintext.Quote(c.Root), cli.IDDigits))
	}
	f, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	m, who, err := VerifyBundle(f)
	if errors.Is(err, ErrBundle) {
		return fmt.Errorf("%w: %s: %w", exit.ErrRejected, c.File, err)
	}
	if err != nil {
		return err
	}
	root, sha := fmt.Sprintf("%x", who.RootDigest), fmt.Sprintf("%x", who.Root)
	if c.Root != "" && c.Root != root && c.Root != sha {
		return fmt.Errorf("%w: %s: the bundle was signed under a different root, %s", exit.ErrRejected, c.File, root)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, map[string]any{"verdict": "sound", "signed_by": who.URI(), "root": sha, "root_digest": root, "manifest": m, "missing": m.missingParts()})
	}
	_, err = fmt.Fprintf(e.Out, "sound: %s of cluster %s, collected %s\n  signed by %s\n  root %s\n  SHA-256 of its certificate %s\n",
		output.Count(len(m.Files), "file"), m.Cluster, output.Timestamp(m.MadeMS), who.URI(), root, sha)
	if missing := m.missingParts(); err == nil && len(missing) > 0 {
		return output.Line(e.Out, 0, "  incomplete: it lacks %s", strings.Join(missing, ", "))
	}
	return err
}
