package rootca

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"rpp-node/cluster/identity"
	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// signFlags say how a voter gets what the root has signed.
type signFlags struct {
	remote.Flags
	Directly bool `help:"Sign in DATA itself, the directory of a voter on this machine: for a cluster that cannot be called because every certificate has ended."`
}

// sign has the root sign the issuer of a voter.
func (f *signFlags) sign(root *identity.CA) (s node.SignedIssuer, err error) {
	if f.Directly {
		return node.SignIssuerIn(f.DataDir(), root, node.Config{Disk: identity.OS, Now: time.Now, Rand: rand.Reader})
	}
	err = f.Call(func(ctx context.Context, to *node.Caller) (err error) {
		s, err = node.SignIssuer(ctx, to, root)
		return err
	})
	return s, err
}

// rootSignCmd signs issuers anew.
type rootSignCmd struct {
	File string `arg:"" help:"Sealed root, root.sealed of 'rpp-node init'." type:"path"`
	PassphraseFlag
	signFlags
}

func (c *rootSignCmd) Help() string {
	return "The issuer of the first voter lasts two years, and every certificate of the cluster hangs on it: run this once a\n" +
		"year, and when 'cluster status' asks for it. The root signs for the voter that leads, and the other voters' issuers\n" +
		"follow from that one within a day. The root's key is used here and goes nowhere.\n\n" +
		"Examples:\n  rpp-node root sign root.sealed --as operator --api 10.0.0.1:7400\n" +
		"  rpp-node root sign root.sealed --directly --data /var/lib/rpp"
}

// signResult is what is printed of an issuer that was signed.
type signResult struct {
	Cluster  string    `json:"cluster"`
	Node     string    `json:"node"`
	NotAfter time.Time `json:"not_after"`
	Root     string    `json:"sealed_root,omitempty"` // that is to be kept from now on
}

func (c *rootSignCmd) Run(e *cli.Env) error {
	sealed, err := ReadSealedRoot(c.File)
	if err != nil {
		return err
	}
	root, _, err := c.Unseal(sealed, c.File)
	if err != nil {
		return err
	}
	s, err := c.sign(root)
	if err != nil {
		return err
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &signResult{Cluster: root.Cluster(), Node: s.Node, NotAfter: s.NotAfter})
	}
	_, err = fmt.Fprintf(e.Out, "the issuer of %s is good until %s; those of the other voters follow within a day\n", s.Node, s.NotAfter.Format(time.DateOnly))
	return err
}

// rootReplaceCmd replaces the root.
type rootReplaceCmd struct {
	File string `arg:"" help:"Sealed root that is to be replaced." type:"path"`
	Out  string `short:"o" help:"File for the new sealed root; it must not be there yet." required:"" type:"path"`
	PassphraseFlag
	New string `name:"new-passphrase-file" help:"File with a passphrase for the new root; without it the old one's." placeholder:"FILE" type:"path"`
	signFlags
}

func (c *rootReplaceCmd) Help() string {
	return "A root lasts ten years; 'cluster status' tells a year ahead. The old root signs the new one over, so that whoever\n" +
		"trusts the old one trusts the new one too. Nodes and people take it up with their next certificates. The old root\n" +
		"counts until it ends: if it was stolen with its passphrase, found a new cluster.\n" +
		"If the call fails after the new file was written, go on with 'rpp-node root sign' and the new file.\n\n" +
		"Example:\n  rpp-node root replace root.sealed -o root-2.sealed --as operator"
}

func (c *rootReplaceCmd) Run(e *cli.Env) error {
	if _, err := os.Lstat(c.Out); !errors.Is(err, fs.ErrNotExist) {
		return exit.UsageError(fmt.Errorf("-o: %s is there already: a root is never written over", c.Out))
	}
	sealed, err := ReadSealedRoot(c.File)
	if err != nil {
		return err
	}
	old, passphrase, err := c.Unseal(sealed, c.File)
	if err != nil {
		return err
	}
	if c.New != "" {
		b, err := fileio.Read(c.New, MaxPassphraseFile)
		if err != nil {
			return fmt.Errorf("--new-passphrase-file: %w", err)
		}
		passphrase = []byte(PassphraseCandidates(b)[0])
	}
	next, err := old.Succeed()
	if err != nil {
		return err
	}
	b, err := next.Seal(passphrase)
	if err != nil {
		return err
	}
	if err := identity.OS.WriteAtomic(c.Out, b, 0o600); err != nil {
		return fmt.Errorf("writing %s: %w", c.Out, err)
	}
	s, err := c.sign(next)
	if err != nil {
		return fmt.Errorf("%s is written, but the cluster does not have it yet: go on with 'rpp-node root sign %s': %w", c.Out, cli.ShellQuote(c.Out), err)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &signResult{Cluster: next.Cluster(), Node: s.Node, NotAfter: s.NotAfter, Root: c.Out})
	}
	_, err = fmt.Fprintf(e.Out, "%s takes the place of %s until %s: keep it as safely\nthe issuer of %s is below it; nodes and people follow with their next certificates\n",
		c.Out, c.File, next.Root().NotAfter.Format(time.DateOnly), s.Node)
	return err
}
