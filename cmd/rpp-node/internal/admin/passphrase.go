package admin

import (
	"bufio"
	"crypto/rand"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/plaintext"
)

// PassphraseFlag says where the passphrase of a sealed root comes from.
type PassphraseFlag struct {
	Passphrase string `name:"passphrase-file" help:"File that contains the passphrase of the sealed root (root.sealed). Default: the value of RPP_PASSPHRASE, or else a prompt." placeholder:"FILE" type:"path"`
}

// MaxPassphraseFile is the size limit of a passphrase file. A passphrase has at most 1024 bytes,
// which take twice as much space in UTF-16.
const MaxPassphraseFile = 4 << 10

// read finds the passphrase. A text may have been sealed as it stands in its file, with
// marks that editors put there, so there can be a second reading to try.
func (f PassphraseFlag) read(of string) (readings []string, err error) {
	if f.Passphrase != "" {
		b, err := fileio.Read(f.Passphrase, MaxPassphraseFile)
		if err != nil {
			return nil, fmt.Errorf("--passphrase-file: %w", err)
		}
		return PassphraseCandidates(b), nil
	}
	if text := os.Getenv("RPP_PASSPHRASE"); text != "" {
		return PassphraseCandidates([]byte(text)), nil
	}
	text, err := promptPassword("passphrase of " + of + ": ")
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("the passphrase of %s is needed: name a file with --passphrase-file, or set RPP_PASSPHRASE", of))
	}
	return []string{text}, nil
}

// PassphraseCandidates returns the distinct ways to interpret a passphrase file, in this order: the
// text without the characters that editors add, the text with its surrounding spaces, and the raw
// bytes.
func PassphraseCandidates(file []byte) []string {
	raw := strings.TrimRight(string(file), "\r\n")
	text, err := plaintext.UTF8(file)
	if err != nil {
		return []string{raw}
	}
	return slices.Compact([]string{strings.TrimSpace(string(text)), strings.TrimRight(string(text), "\r\n"), raw})
}

// promptPassword asks at the terminal, which shows nothing of the answer.
func promptPassword(prompt string) (string, error) {
	t, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return "", err
	}
	defer t.Close()
	old, err := unix.IoctlGetTermios(int(t.Fd()), host.GetTermios)
	if err != nil {
		return "", err
	}
	quiet := *old
	quiet.Lflag &^= unix.ECHO
	ctx, stop := cli.SignalContext() // a Ctrl-C must not leave the terminal silent
	defer stop()
	if err := unix.IoctlSetTermios(int(t.Fd()), host.SetTermios, &quiet); err != nil {
		return "", err
	}
	defer func() {
		_ = unix.IoctlSetTermios(int(t.Fd()), host.SetTermios, old)
		fmt.Fprintln(t)
	}()
	fmt.Fprint(t, prompt)
	type answer struct {
		line string
		err  error
	}
	got := make(chan answer, 1)
	go func() {
		line, err := bufio.NewReader(t).ReadString('\n')
		got <- answer{line, err}
	}()
	select {
	case a := <-got:
		return strings.TrimRight(a.line, "\r\n"), a.err
	case <-ctx.Done():
		return "", ctx.Err()
	}
}

// maxSealedRoot bounds the file of a sealed root.
const maxSealedRoot = 16 << 10

// ReadSealedRoot reads a sealed root file without decrypting it, so it needs no passphrase.
func ReadSealedRoot(file string) (*identity.SealedRoot, error) {
	b, err := fileio.Read(file, maxSealedRoot)
	if err != nil {
		return nil, err
	}
	s, err := identity.ParseSealedRoot(b)
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("%s: %s", file, fault.Of(err).Message))
	}
	return s, nil
}

// Unseal decrypts a sealed root. It returns the root CA and the passphrase that decrypted it.
func (f PassphraseFlag) Unseal(s *identity.SealedRoot, file string) (*identity.CA, []byte, error) {
	readings, err := f.read(file)
	if err != nil {
		return nil, nil, err
	}
	for _, text := range readings {
		var root *identity.CA
		if root, err = s.Open([]byte(text), time.Now, rand.Reader); err == nil {
			return root, []byte(text), nil
		}
		if !fault.Is(err, fault.CodePassphrase) {
			break
		}
	}
	return nil, nil, fmt.Errorf("%s: %w", file, err)
}
