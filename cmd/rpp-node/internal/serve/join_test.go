package serve

import (
	"crypto/rand"
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// A token is the same however it was saved or copied.
func TestReadToken(t *testing.T) {
	want, err := identity.NewToken("rpp", identity.Worker, [32]byte{1}, time.Unix(1, 0), []string{"a:1"}, rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	text := want.Text()
	var little []byte
	for _, c := range []byte(text + "\r\n") {
		little = binary.LittleEndian.AppendUint16(little, uint16(c))
	}
	for form, saved := range map[string]string{
		"plain": text, "with line ends": "\r\n" + text + " \r\n", "with a mark": "\ufeff" + text, "in quotes": `"` + text + `"`, "in two lines": text[:40] + "\n" + text[40:],
		"in UTF-16": "\xff\xfe" + string(little), "in UTF-16, through a shell": "\xff\xfe" + text,
	} {
		if got, err := readToken(saved); err != nil || got.Text() != text {
			t.Errorf("%s: %v", form, err)
		}
	}
	if _, err := readToken(string(little)); !fault.Is(err, fault.CodeToken) || !strings.Contains(err.Error(), "without a byte-order mark") {
		t.Errorf("UTF-16 without a mark: %v", err)
	}
	if _, err := readToken("caf\xe9"); !fault.Is(err, fault.CodeToken) || !strings.Contains(err.Error(), "save it as UTF-8") {
		t.Errorf("Latin-1: %v", err)
	}
}
