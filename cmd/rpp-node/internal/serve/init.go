package serve

import (
	"bytes"
	"crypto/rand"
	"encoding/base32"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"time"

	"rpp-node/cluster/bootstrap"
	"rpp-node/cluster/config"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/identity"
	"rpp-node/cmd/rpp-node/internal/admin"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/output"
)

// InitCmd is 'rpp-node init', which creates a cluster and the data directory of its first voter.
type InitCmd struct {
	nodeFlags
	Cluster    string   `help:"ID of the new cluster, in lower-case letters, digits and hyphens. Default: rpp." default:"rpp"`
	ChainID    *uint64  `name:"chain-id" help:"ID of the blockchain that the cluster's proofs are bound to. Default: 0, which is for development." placeholder:"0"`
	Floor      *float64 `name:"security-floor" help:"Minimum proven bits of security. The cluster refuses jobs with fewer bits. Default: 100." placeholder:"100"`
	Passphrase string   `name:"passphrase-file" help:"File that contains the passphrase with which to encrypt the root CA key. Default: the value of RPP_PASSPHRASE, or else a generated passphrase that is printed once." placeholder:"FILE" type:"path"`
	JSON       bool     `help:"Print the result as JSON."`
}

func (c *InitCmd) Help() string {
	return "The command creates these items in the data directory: config.toml, the cluster's certificate authority " +
		"(CA) and gossip key, the identity of the first voter, the identity of the first operator (in the " +
		"subdirectory operator), and root.sealed.\n\nThe file root.sealed contains the private key of the root CA," +
		" encrypted with a passphrase. Store the file and the passphrase away from the node. The node does not " +
		"need them, but you do: for 'rpp-node root sign' once a year, and for 'rpp-node recover' if every voter is" +
		" lost.\n\nThe file config.toml lists every configuration key with a comment: " + strings.Join(configKeys(), ", ") + ".\n\n" +
		"Examples:\n" +
		"  rpp-node init --data a --name a --listen 127.0.0.1:7400\n" +
		"  rpp-node init --data /var/lib/rpp --cluster prod --chain-id 7 --listen 0.0.0.0:7400 --advertise a.example.net"
}

// configKeys lists the keys of a configuration file.
func configKeys() (keys []string) {
	c := reflect.TypeFor[config.Config]()
	for i := range c.NumField() {
		section := c.Field(i)
		for j := range section.Type.NumField() {
			keys = append(keys, section.Tag.Get("toml")+"."+section.Type.Field(j).Tag.Get("toml"))
		}
	}
	return keys
}

// initResult is what the command prints.
type initResult struct {
	Cluster    string `json:"cluster"`
	Node       string `json:"node"`
	Data       string `json:"data"`
	Config     string `json:"config"`
	Operator   string `json:"operator"`
	Root       string `json:"sealed_root"`
	Passphrase string `json:"passphrase,omitempty" type:"path"`
}

func (c *InitCmd) Run(e *cli.Env) error {
	k, err := c.load()
	if err != nil {
		return err
	}
	if c.ChainID != nil {
		k.Cluster.ChainID = *c.ChainID
	}
	if c.Floor != nil {
		k.Cluster.SecurityFloor = *c.Floor
	}
	if err := k.Check(); err != nil {
		return err
	}
	if err := identity.CheckCluster(c.Cluster); err != nil {
		return exit.UsageError(fmt.Errorf("--cluster: %w", err))
	}
	if err := notMember(k.Node.Data); err != nil {
		return err
	}
	if err := bootstrap.CheckUnfounded(identity.OS, k.Node.Data); err != nil {
		return exit.UsageError(err)
	}
	passphrase, made, err := c.passphrase()
	if err != nil {
		return err
	}
	return c.found(e, k, identity.OS, passphrase, made)
}

// found makes the data directory. It may be interrupted anywhere and repeated: until people
// have all that they need, the directory belongs to no cluster.
func (c *InitCmd) found(e *cli.Env, k config.Config, disk identity.FS, passphrase string, made bool) error {
	r := initResult{Cluster: c.Cluster, Node: k.Node.Name, Data: k.Node.Data, Operator: datadir.OperatorDir(k.Node.Data), Root: datadir.RootFile(k.Node.Data)}
	_, err := bootstrap.Found(bootstrap.Founding{
		Config: k, Cluster: c.Cluster, Passphrase: []byte(passphrase), Disk: disk, Now: time.Now, Rand: rand.Reader,
		HandOver: func(sealed []byte) (err error) {
			if err := disk.WriteAtomic(r.Root, sealed, 0o600); err != nil {
				return err
			}
			if r.Config, err = c.keep(k, disk); err != nil || !made {
				return err
			}
			r.Passphrase = passphrase
			if c.JSON {
				return output.WriteJSON(e.Out, &r)
			}
			_, err = fmt.Fprintf(e.Out, "passphrase of %s (save it now; it is not shown again): %s\n", r.Root, passphrase)
			return err
		},
	})
	switch {
	case err != nil:
		return err
	case c.JSON && made:
		return nil
	case c.JSON:
		return output.WriteJSON(e.Out, &r)
	}
	_, err = fmt.Fprintf(e.Out, "created cluster %s; its first voter is %s, and the identity of its first operator is in %s\nnext: rpp-node start --data %s\n", r.Cluster, r.Node, r.Operator, cli.ShellQuote(r.Data))
	return err
}

// passphrase finds what seals the root, or makes it.
func (c *InitCmd) passphrase() (text string, made bool, err error) {
	if c.Passphrase != "" {
		b, err := fileio.Read(c.Passphrase, admin.MaxPassphraseFile)
		if err != nil {
			return "", false, fmt.Errorf("--passphrase-file: %w", err)
		}
		return admin.PassphraseCandidates(b)[0], false, nil
	}
	if text := os.Getenv("RPP_PASSPHRASE"); text != "" {
		return admin.PassphraseCandidates([]byte(text))[0], false, nil
	}
	b := make([]byte, 20)
	if _, err := rand.Read(b); err != nil {
		return "", false, err
	}
	return strings.ToLower(base32.StdEncoding.WithPadding(base32.NoPadding).EncodeToString(b)), true, nil
}

// keep writes the configuration to the data directory, unless somebody has written one
// there or --config names one that lies elsewhere. One that is as this program writes it is
// of a run that was interrupted. A file that is left alone gets overrides instead.
func (f *nodeFlags) keep(c config.Config, disk identity.FS) (file string, err error) {
	if f.Config != "" {
		return f.Config, f.keepOverrides(c, disk)
	}
	file = filepath.Join(c.Node.Data, configFile)
	if old, err := os.ReadFile(file); err == nil && !writtenHere(old) {
		return file, f.keepOverrides(c, disk)
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	var b bytes.Buffer
	if err := c.Write(&b); err != nil {
		return "", err
	}
	return file, disk.WriteAtomic(file, b.Bytes(), 0o600)
}

// writtenHere says whether a configuration is exactly what this program makes of it.
func writtenHere(file []byte) bool {
	c, err := config.Read(bytes.NewReader(file))
	var again bytes.Buffer
	return err == nil && c.Write(&again) == nil && bytes.Equal(again.Bytes(), file)
}

// notMember refuses a directory that belongs to a cluster already.
func notMember(data string) error {
	m, err := datadir.ReadMembership(identity.OS, data)
	switch {
	case err == nil:
		return exit.UsageError(fmt.Errorf("%s already belongs to cluster %s: name another directory with --data", data, m.Cluster))
	case errors.Is(err, datadir.ErrNotMember):
		return nil
	}
	return err
}

// interrupted says whether a directory that belongs to no cluster has an identity already.
func interrupted(data string) bool {
	_, err := os.Stat(filepath.Join(data, "identity"))
	return err == nil
}

// lacks says what is missing in the directory of a founder that has never run; empty if
// nothing is. Afterwards people have moved their files to where they want them.
func (f *nodeFlags) lacks(k config.Config) string {
	m, err := datadir.ReadMembership(identity.OS, k.Node.Data)
	file := filepath.Join(k.Node.Data, configFile)
	if _, missing := os.Stat(file); err != nil || !m.Founder || f.Config != "" || !errors.Is(missing, fs.ErrNotExist) {
		return ""
	}
	text := file + " is missing, so the node uses the default configuration and the addresses from the command line"
	if _, err := os.Stat(datadir.RootFile(k.Node.Data)); errors.Is(err, fs.ErrNotExist) {
		text += fmt.Sprintf("; %s is also missing: if 'rpp-node init' was interrupted, delete %s and run it again", datadir.RootFile(k.Node.Data), k.Node.Data)
	}
	return text
}
