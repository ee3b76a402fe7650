package admin

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"golang.org/x/term"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/fileio"
	"rpp-node/prover/platform/plaintext"
)

// PassphraseFlag says where the passphrase of a sealed root comes from.
type PassphraseFlag struct {
	Passphrase string `name:"passphrase-file" help:"File that contains the passphrase of the sealed root (root.sealed). Default: the value of RPP_PASSPHRASE, or else a prompt." placeholder:"FILE" type:"path"`
}

// maxPassphraseFile is the size limit of a passphrase file. A passphrase has at most 1024 bytes,
// which take twice as much space in UTF-16.
const maxPassphraseFile = 4 << 10

// read returns the passphrase as it was saved or typed.
func (f PassphraseFlag) read(of string) ([]byte, error) {
	if f.Passphrase != "" {
		b, err := fileio.Read(f.Passphrase, maxPassphraseFile)
		if err != nil {
			return nil, fmt.Errorf("--passphrase-file: %w", err)
		}
		return b, nil
	}
	if text := os.Getenv("RPP_PASSPHRASE"); text != "" {
		return []byte(text), nil
	}
	typed, err := promptPassword("passphrase of " + of + ": ")
	if err != nil {
		return nil, exit.UsageError(fmt.Errorf("the passphrase of %s is needed: name a file with --passphrase-file, or set RPP_PASSPHRASE", of))
	}
	return typed, nil
}

// ReadNewPassphrase returns the passphrase with which a root is to be sealed, from the file that a flag names.
func ReadNewPassphrase(flag, file string) (string, error) {
	b, err := fileio.Read(file, maxPassphraseFile)
	if err != nil {
		return "", fmt.Errorf("%s: %w", flag, err)
	}
	if err := plaintext.CheckMark(b); err != nil { // Other bytes that are no text are a valid passphrase.
		return "", exit.UsageError(fmt.Errorf("%s: %w", flag, err))
	}
	return PassphraseCandidates(b)[0], nil
}

// PassphraseCandidates returns the distinct ways to interpret a passphrase file, in this order: the
// text without the characters that editors add, the text with its surrounding spaces, and the raw
// bytes. A stored root may have been sealed with any of them.
func PassphraseCandidates(file []byte) []string {
	raw := strings.TrimRight(string(file), "\r\n")
	text, err := plaintext.UTF8(file)
	if err != nil {
		return []string{raw}
	}
	return slices.Compact([]string{strings.TrimSpace(string(text)), strings.TrimRight(string(text), "\r\n"), raw})
}

// promptPassword asks at the terminal, which shows nothing of the answer.
func promptPassword(prompt string) ([]byte, error) {
	t, err := os.OpenFile("/dev/tty", os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	defer t.Close()
	fd := int(t.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return nil, err
	}
	ctx, stop := cli.SignalContext()
	defer stop()
	fmt.Fprint(t, prompt)
	defer fmt.Fprintln(t)
	type answer struct {
		line []byte
		err  error
	}
	got := make(chan answer, 1)
	go func() {
		line, err := term.ReadPassword(fd)
		got <- answer{line, err}
	}()
	select {
	case a := <-got:
		return a.line, a.err
	case <-ctx.Done(): // After a Ctrl-C, ReadPassword still waits, and would leave the terminal silent.
		return nil, errors.Join(ctx.Err(), term.Restore(fd, before))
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
	given, err := f.read(file)
	if err != nil {
		return nil, nil, err
	}
	for _, text := range PassphraseCandidates(given) {
		var root *identity.CA
		if root, err = s.Open([]byte(text), time.Now, rand.Reader); err == nil {
			return root, []byte(text), nil
		}
		if !fault.Is(err, fault.CodePassphrase) {
			return nil, nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	// The encoding is checked last, because a root that was sealed with the raw bytes must open.
	if err := plaintext.CheckMark(given); err != nil {
		return nil, nil, exit.UsageError(fmt.Errorf("--passphrase-file: %w", err))
	}
	return nil, nil, fmt.Errorf("%s: %w", file, err)
}
