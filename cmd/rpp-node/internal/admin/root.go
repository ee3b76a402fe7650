package admin

import (
	"crypto/x509"
	"encoding/hex"
	"fmt"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/output"
)

// RootCmd is 'rpp-node root', the group of commands that use a cluster's sealed root CA.
type RootCmd struct {
	Show    rootShowCmd    `cmd:"" help:"Show which cluster a sealed root belongs to, and when its certificate expires."`
	Sign    rootSignCmd    `cmd:"" help:"Use the root CA to renew the voters' intermediate CA certificates (issuers)."`
	Replace rootReplaceCmd `cmd:"" help:"Replace the root CA certificate with a new one before it expires."`
}

// rootShowCmd reads a sealed root.
type rootShowCmd struct {
	File  string `arg:"" help:"The sealed root: the root.sealed file from 'rpp-node init', which contains the encrypted key of the root CA." type:"path"`
	Check bool   `help:"Also check that the passphrase decrypts the file."`
	PassphraseFlag
	JSON bool `help:"Print the result as JSON."`
}

func (c *rootShowCmd) Help() string {
	return "The command needs the passphrase only with --check. Run that check once a year, so that you know the " +
		"passphrase works before you need it.\n\nExamples:\n  rpp-node root show root.sealed\n  rpp-node root show" +
		" root.sealed --check --passphrase-file passphrase"
}

// rootResult is what is shown of a root.
type rootResult struct {
	File      string    `json:"file"`
	Cluster   string    `json:"cluster"`
	Digest    string    `json:"digest"`   // what join tokens pin
	Key       string    `json:"root_key"` // as the commands for backups show it
	NotBefore time.Time `json:"not_before"`
	NotAfter  time.Time `json:"not_after"`
	Opens     *bool     `json:"opens,omitempty"` // with --check
}

func rootResultOf(file string, s *identity.SealedRoot) rootResult {
	c := s.Certificate()
	digest := identity.RootDigest(c)
	return rootResult{
		File: file, Cluster: s.Cluster(), Digest: hex.EncodeToString(digest[:]), NotBefore: c.NotBefore.UTC(), NotAfter: c.NotAfter.UTC(),
		Key: backup.RootID(identity.RootKeys([]*x509.Certificate{c})),
	}
}

func (c *rootShowCmd) Run(e *cli.Env) error {
	s, err := ReadSealedRoot(c.File)
	if err != nil {
		return err
	}
	r := rootResultOf(c.File, s)
	if c.Check {
		if _, _, err := c.Unseal(s, c.File); err != nil {
			return err
		}
		opens := true
		r.Opens = &opens
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &r)
	}
	fmt.Fprintf(e.Out, "root of cluster %s, digest %s\nvalid from %s until %s%s\n", r.Cluster, r.Digest, r.NotBefore.Format(time.DateOnly), r.NotAfter.Format(time.DateOnly), left(r.NotAfter))
	fmt.Fprintf(e.Out, "its backups show the root key %s\n", r.Key)
	if c.Check {
		fmt.Fprintln(e.Out, "the passphrase is correct")
	}
	return nil
}

// left says how long it is until then.
func left(end time.Time) string {
	switch days := int(time.Until(end).Hours() / 24); {
	case time.Until(end) <= 0:
		return " (expired)"
	case days < 2*365:
		return fmt.Sprintf(" (expires in %s)", output.Count(days, "day"))
	default:
		return fmt.Sprintf(" (expires in %d years)", days/365)
	}
}
