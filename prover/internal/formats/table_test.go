package formats

import "testing"

func TestEveryRowIsFoundByItsNumber(t *testing.T) {
	for i, row := range table {
		if f, err := ByNumber[uint8](row.Number); err != nil || int(f) != i {
			t.Errorf("format %s: row %d, %v", row.Name, f, err)
		}
	}
	next := uint8(len(table))
	if _, err := ByNumber[uint8](Of(next).Number); err == nil || Known(next) {
		t.Error("a format without a row is accepted")
	}
}
