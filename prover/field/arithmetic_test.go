package field_test

import (
	"reflect"
	"slices"
	"testing"

	"rpp-node/prover/field"
)

// TestExtMatchesArithmetic calls each method that Ext shares with Arithmetic on both, with equal
// arguments, and compares the results and the arguments afterwards.
func TestExtMatchesArithmetic(t *testing.T) {
	for _, ext := range []*field.Ext{field.KoalaBear4, field.KoalaBear5, field.BabyBear4, field.BabyBear5} {
		x := reflect.ValueOf(field.Over[field.E](ext))
		for method := range x.Type().Methods() {
			plain := reflect.ValueOf(ext).MethodByName(method.Name)
			if !plain.IsValid() {
				continue
			}
			got, want := call(ext, plain), call(ext, x.Method(method.Index))
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s degree %d: %s gives %v, want %v", ext.Base.Name(), ext.D, method.Name, got, want)
			}
		}
	}
}

// call calls a method with arguments that differ from each other, and returns the arguments and
// the results.
func call(x *field.Ext, method reflect.Value) (values []any) {
	var args []reflect.Value
	for i := range method.Type().NumIn() {
		v := x.Powers(field.E{field.Elem(i + 2), 3, 4, 5}, 40)
		base := x.Base.Powers(7, field.Elem(i+2), 40)
		for _, arg := range []any{v[9], &v[9], v, base[9], base, 3, uint64(77)} {
			if reflect.TypeOf(arg) == method.Type().In(i) {
				args = append(args, reflect.ValueOf(arg))
			}
		}
	}
	for _, v := range append(args, method.Call(args)...) {
		values = append(values, v.Interface())
	}
	return values
}

// TestRowsOfExt compares RowSum and Powers on a matrix of two rows and two columns with single
// operations.
func TestRowsOfExt(t *testing.T) {
	x, a, b := field.BabyBear5, field.E{1, 2, 3, 4, 5}, field.E{6, 7, 8, 9, 10}
	rows := []field.Elem{11, 12, 13, 14}
	combine := func(u, v field.E, i, j int) field.E { return x.Add(x.MulBase(u, rows[i]), x.MulBase(v, rows[j])) }
	sum, other := field.Over[field.E](x).NewRowSum(2, 1), field.Over[field.E](x).NewRowSum(2, 1)
	sum.Add(rows, 2, [][]field.E{{a}})
	other.Add(rows[2:], 2, [][]field.E{{b}})
	sum.Merge(other)
	if got, want := sum.Sum(0), []field.E{combine(a, b, 0, 2), combine(a, b, 1, 3)}; !slices.Equal(got, want) {
		t.Errorf("RowSum gives %v, want %v", got, want)
	}
	powers, got := field.Over[field.E](field.KoalaBear4).NewPowers(field.E{3}, 40), make([]field.E, 2)
	powers.Set(field.Over[field.E](x), a, 2)
	powers.RowDots(got, rows, 2, 2)
	if want := []field.E{combine(x.One(), a, 0, 1), combine(x.One(), a, 2, 3)}; !slices.Equal(got, want) {
		t.Errorf("RowDots gives %v, want %v", got, want)
	}
}

// TestOperandsStayOnStack checks that generic code in another package can pass local buffers
// without moving them to the heap.
func TestOperandsStayOnStack(t *testing.T) {
	checkOnStack[field.E](t, field.KoalaBear4)
	checkOnStack[field.E8](t, field.KoalaBear8)
}

func checkOnStack[T field.Element](t *testing.T, ext *field.Ext) {
	x := field.Over[T](ext)
	sum, powers := x.NewRowSum(2, 1), x.NewPowers(x.One(), 2)
	allocations := testing.AllocsPerRun(1, func() {
		var v [20]T
		var base [40]field.Elem
		x := field.Over[T](ext)
		x.MulTo(&v[0], &v[1], &v[2])
		x.MulVec(v[:], v[:], v[:])
		x.ScaleVec(v[:], x.FromBasis(v[:x.D]), v[:])
		x.FoldVec(v[:10], v[:], x.Inv(v[0]), base[:10])
		copy(field.Parts(&v[0]), field.Flatten(v[1:]))
		sum.Add(base[:], 2, [][]T{v[:16]})
		powers.RowDots(v[:], base[:], 2, 2)
	})
	if allocations != 0 {
		t.Errorf("degree %d: %v allocations, want none", ext.D, allocations)
	}
}
