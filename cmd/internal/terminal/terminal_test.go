package terminal

import (
	"os"
	"testing"
)

func TestNullDeviceIsNoTerminal(t *testing.T) {
	t.Setenv("COLUMNS", "")
	null, err := os.OpenFile(os.DevNull, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer null.Close()
	if Is(null) || Width(null) != 0 || Height(null) != 0 {
		t.Errorf("Is = %t, Width = %d, Height = %d", Is(null), Width(null), Height(null))
	}
}
