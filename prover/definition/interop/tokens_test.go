package interop

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
)

// The fast reader of valid JSON finds the same tokens as the standard decoder.
func TestTokensAgreeWithDecoder(t *testing.T) {
	for _, text := range []string{
		smallCircuit, `0`, `null`, ` "" `, `[]`, "\t{ \"a\" :\r\n[ -1.5e+3 , true,false ,null ] }\n", `[[1],{"a":2},{"b":null}]`,
		`{"\u0041\"":"\\","\\\"]":"a,b:{","é\ud83d":["\/"]}`, "{\"\xff\":1}",
	} {
		if !json.Valid([]byte(text)) {
			t.Fatalf("%q is invalid", text)
		}
		token, d := tokens([]byte(text)), json.NewDecoder(strings.NewReader(text))
		for {
			want, wantErr := d.Token()
			switch want.(type) {
			case float64, bool:
				want = true
			}
			if got, err := token(); got != want || err != wantErr {
				t.Fatalf("%q: token %#v, error %v; want %#v, %v", text, got, err, want, wantErr)
			}
			if wantErr == io.EOF {
				break
			}
		}
	}
}
