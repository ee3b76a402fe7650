package plaintext

import (
	"encoding/json"
	"testing"
)

func TestFencedJSONIsExplained(t *testing.T) {
	for text, want := range map[string]string{
		"```json\n{}\n```\n":                  "line 1: " + FenceAdvice,
		"Here it is:\r\n\r\n~~~\r\n{}\r\n~~~": "line 3: " + FenceAdvice,
		"{}\n```":                             "line 2: " + FenceAdvice,
	} {
		if got := ExplainJSON(json.Unmarshal([]byte(text), new(any)), []byte(text)); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
	if !IsJSON([]byte("\ufeff```json\n{}")) || FenceLine([]byte("text: |\n  ```\n")) != 0 {
		t.Error("want a fenced file to reach the JSON reader, and an indented fence to be text")
	}
}

func TestIsBlank(t *testing.T) {
	for text, want := range map[string]bool{"": true, " \r\n": true, "\ufeff": true, "\xff\xfe\n\x00": true, "\x00\x00\x00": false, " {}": false} {
		if IsBlank([]byte(text)) != want {
			t.Errorf("%q: want %t", text, want)
		}
	}
}
