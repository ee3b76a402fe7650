package admin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"rpp-node/cluster/client/caller"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/bootstrap"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/output"
	"rpp-node/cmd/rpp-node/internal/remote"
)

// signFlags say how a voter gets what the root has signed.
type signFlags struct {
	remote.Flags
	Directly bool `help:"Write the certificate directly into the data directory (--data) of a voter on this machine. Use this flag when the cluster cannot be called because all of its certificates have expired."`
}

// sign has the root sign the issuer of a voter.
func (f *signFlags) sign(e *cli.Env, root *identity.CA) (s caller.SignedIssuer, err error) {
	if f.Directly {
		return bootstrap.SignIssuerIn(f.DataDir(), root, identity.OS, time.Now, rand.Reader)
	}
	err = f.Call(func(ctx context.Context, to *caller.Caller) (err error) {
		s, err = caller.SignIssuer(ctx, to, root)
		return err
	})
	return s, err
}

// rootSignCmd signs issuers anew.
type rootSignCmd struct {
	File string `arg:"" help:"The sealed root: the root.sealed file from 'rpp-node init', which contains the encrypted key of the root CA." type:"path"`
	PassphraseFlag
	signFlags
}

func (c *rootSignCmd) Help() string {
	return "The voters sign all certificates with an intermediate CA, called the issuer, which is valid for two years. " +
		"Run this command once a year, whenever 'status' asks for it, and after you have removed a compromised voter.\n\n" +
		"The root signs an issuer with a new key, and the command succeeds when a majority of the voters has stored it. " +
		"Voters that are not upgraded yet may fetch the issuer later, and the command warns if no majority has it for that reason. " +
		"The root's private key never leaves this process.\n\nExamples:\n  " +
		"rpp-node root sign root.sealed --as operator --api 10.0.0.1:7400\n  rpp-node root sign root.sealed " +
		"--directly --data /var/lib/rpp"
}

// signResult is what is printed of an issuer that was signed.
type signResult struct {
	Cluster  string    `json:"cluster"`
	Node     string    `json:"node"`
	NotAfter time.Time `json:"not_after"`
	Root     string    `json:"sealed_root,omitempty"` // that is to be kept from now on
	StoredBy int       `json:"stored_by,omitempty"`
	Voters   int       `json:"voters,omitempty"`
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
	s, err := c.sign(e, root)
	if err != nil {
		return err
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &signResult{Cluster: root.Cluster(), Node: s.Node, NotAfter: s.NotAfter, StoredBy: s.StoredBy, Voters: s.Voters})
	}
	_, err = fmt.Fprintf(e.Out, "the issuer of %s is valid until %s; %s\n", s.Node, s.NotAfter.Format(time.DateOnly), describeSpread(s))
	return err
}

func describeSpread(s caller.SignedIssuer) string {
	if s.Voters == 0 {
		return "the other voters get their issuers from it"
	}
	return fmt.Sprintf("%d of %s %s stored it", s.StoredBy, output.Count(s.Voters, "voter"), output.Agree(s.StoredBy, "has", "have"))
}

// rootReplaceCmd replaces the root.
type rootReplaceCmd struct {
	File string `arg:"" help:"The current sealed root (root.sealed), which will be replaced." type:"path"`
	Out  string `short:"o" help:"File to write the new sealed root to. The file must not exist yet." required:"" type:"path"`
	PassphraseFlag
	New string `name:"new-passphrase-file" help:"File that contains the passphrase for the new root. Default: the passphrase of the old root." placeholder:"FILE" type:"path"`
	signFlags
}

func (c *rootReplaceCmd) Help() string {
	return "A root certificate is valid for ten years, and 'status' warns one year before it expires. The old" +
		" root cross-signs the new root, so every member that trusts the old root also trusts the new root. Nodes " +
		"and users get the new root with their next certificates.\n\nThe old root stays valid until it expires. If" +
		" it was stolen together with its passphrase, replacing it does not help: create a new cluster.\n\nIf the " +
		"command fails after it has written the new file, continue with 'rpp-node root sign' and the new " +
		"file.\n\nExample:\n  rpp-node root replace root.sealed -o root-2.sealed --as operator"
}

func (c *rootReplaceCmd) Run(e *cli.Env) error {
	if _, err := os.Lstat(c.Out); !errors.Is(err, fs.ErrNotExist) {
		return exit.UsageError(fmt.Errorf("-o: %s already exists, and a root is never overwritten", c.Out))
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
		text, err := ReadNewPassphrase("--new-passphrase-file", c.New)
		if err != nil {
			return err
		}
		passphrase = []byte(text)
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
	s, err := c.sign(e, next)
	if err != nil {
		return fmt.Errorf("%s was written, but the cluster does not have the new root yet: continue with 'rpp-node root sign %s': %w", c.Out, cli.ShellQuote(c.Out), err)
	}
	if c.JSON {
		return output.WriteJSON(e.Out, &signResult{Cluster: next.Cluster(), Node: s.Node, NotAfter: s.NotAfter, Root: c.Out, StoredBy: s.StoredBy, Voters: s.Voters})
	}
	_, err = fmt.Fprintf(e.Out, "%s replaces %s and is valid until %s: store it as securely as the old root\nthe new root has signed the "+
		"issuer of %s; nodes and users get the new root with their next certificates\n",
		c.Out, c.File, next.Root().NotAfter.Format(time.DateOnly), s.Node)
	return err
}
