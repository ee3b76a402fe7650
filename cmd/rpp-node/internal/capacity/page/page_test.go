package page

import (
	"bytes"
	"encoding/xml"
	"io"
	"strings"
	"testing"

	"rpp-node/cmd/rpp-node/internal/capacity"
)

func TestNamesStayText(t *testing.T) {
	const name = `"><script src='x'>&%s` + "\x1b"
	html := OfSimulation(&capacity.Simulation{
		Fleet: &capacity.Forecast{Devices: capacity.Devices{name: 1}, Assumed: true}, Notes: []string{name}, Times: []capacity.Time{{Kind: name, Key: name}},
		Curves: []capacity.Curve{{Kind: name, Points: []capacity.Point{{}, {Count: 1, P95: 900}, {Count: 2, P95: 400}}}},
	}).HTML()
	elements := map[string]int{}
	for d := xml.NewDecoder(bytes.NewReader(html)); ; {
		token, err := d.Token()
		if err == io.EOF {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		if e, ok := token.(xml.StartElement); ok {
			elements[e.Name.Local]++
		}
	}
	if elements["script"] > 0 || elements["svg"] != 1 || elements["circle"] != 2 {
		t.Error(elements)
	}
	for _, word := range []string{"NaN", "%!", "rediction"} {
		if strings.Contains(string(html), word) {
			t.Errorf("the page has %q", word)
		}
	}
}
