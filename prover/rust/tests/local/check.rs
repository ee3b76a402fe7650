//! The check finds the mistakes that an AIR can make.

use super::circuits::{Config, PORTS, PREPROCESSED, ROWS, config_with_queries};
use super::goldilocks;
use super::p3::air::{Air, AirBuilder, BaseAir, WindowAccess};
use super::p3::field::PrimeCharacteristicRing;
use super::p3::goldilocks::Goldilocks;
use super::p3::lookup::{Count, InteractionBuilder, LookupBus, PermutationCheckBus};
use super::p3::matrix::dense::RowMajorMatrix;
use super::rpp::check;
use super::symbolic::Periodic;
use rpp_p3::{CheckError, Error};

/// A counter that ends with the public value, and looks its values up. Each variant but the first has one mistake.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Draft {
    Correct,
    FreeSwitch,
    LastRowIsPadding,
    PeriodEndsWithZero,
    PeriodsExcludeEachOther,
    ConditionAndItsOpposite,
    EqualsItself,
    SelectorAsNumber,
    FreeCount,
    CountIsFreeOnTheLastRow,
    CountOfMinusOne,
    ReceiveFromTable,
    HiddenLargeCount,
    WrongBus,
}

impl<V: PrimeCharacteristicRing + Send + Sync> BaseAir<V> for Draft {
    fn width(&self) -> usize {
        3
    }

    fn num_public_values(&self) -> usize {
        1
    }

    fn num_periodic_columns(&self) -> usize {
        2
    }

    fn periodic_columns(&self) -> Periodic<'_, V> {
        let columns = [vec![V::ONE, V::ZERO], vec![V::ZERO, V::ONE]];
        columns.into_iter().collect()
    }

    fn preprocessed_width(&self) -> usize {
        2
    }

    fn preprocessed_trace(&self) -> Option<RowMajorMatrix<V>> {
        let cells = (0..ROWS).flat_map(|row| [V::from_bool(row < 20), V::from_usize(row)]);
        Some(RowMajorMatrix::new(cells.collect(), 2))
    }
}

impl<AB: AirBuilder<F: Send> + InteractionBuilder> Air<AB> for Draft {
    fn eval(&self, builder: &mut AB) {
        let main = builder.main();
        let [value, asks, uses] = [0, 1, 2].map(|i| main.current_slice()[i]);
        let [active, number] = [0, 1].map(|i| builder.preprocessed().current_slice()[i]);
        let [even, odd]: [AB::Expr; 2] = [0, 1].map(|i| builder.periodic_values()[i].into());
        let (public, last) = (builder.public_values()[0], builder.is_last_row());

        builder.when_first_row().assert_zero(value);
        let step = (even.clone() + odd.clone()) * active;
        builder
            .when_transition()
            .assert_eq(main.next_slice()[0], value + step);
        let guard = match self {
            Self::LastRowIsPadding => last * active,
            Self::PeriodEndsWithZero => last * even,
            Self::PeriodsExcludeEachOther => even * odd,
            Self::ConditionAndItsOpposite => (AB::Expr::ONE - active) * active,
            Self::SelectorAsNumber => AB::Expr::ONE - builder.is_transition(),
            _ => last * odd,
        };
        builder.when(guard).assert_eq(value, public);

        match self {
            Self::FreeCount => {}
            Self::CountIsFreeOnTheLastRow => builder.when_transition().assert_bool(asks),
            Self::CountOfMinusOne => builder.assert_one(asks * asks),
            Self::FreeSwitch => builder.assert_bool(asks),
            _ => {
                builder.assert_bool(asks);
                builder.when(active).assert_one(asks);
            }
        }
        let table = LookupBus::new("small");
        table.table_entry(builder, [number], uses);
        table.lookup_key(builder, [value], Count::bounded(asks.into(), 1));
        match self {
            Self::EqualsItself => builder.assert_eq(value, value),
            Self::ReceiveFromTable => PermutationCheckBus::new("small").receive(builder, [value], 1),
            Self::HiddenLargeCount => {
                let count = asks * AB::Expr::from_u32(1 << 28);
                table.lookup_key(builder, [value], Count::bounded(count, 1));
            }
            Self::WrongBus => LookupBus::new("smal").lookup_key(builder, [value], 1),
            _ => {}
        }
    }
}

fn config() -> Config {
    config_with_queries(160, 2)
}

fn codes(result: Result<(), CheckError>) -> String {
    match result {
        Ok(()) => String::new(),
        Err(CheckError::Findings { codes, .. }) => codes.join(" "),
        Err(error) => panic!("{error}"),
    }
}

#[test]
fn each_mistake_has_its_code_in_both_fields() {
    let unread = "no-row unread-public";
    let wide = goldilocks::config(1, Goldilocks::ZERO);
    for (draft, expected) in [
        (Draft::Correct, ""),
        (Draft::FreeSwitch, "optional-lookup"),
        (Draft::LastRowIsPadding, unread),
        (Draft::PeriodEndsWithZero, unread),
        (Draft::PeriodsExcludeEachOther, unread),
        (Draft::ConditionAndItsOpposite, unread),
        (Draft::EqualsItself, "always-true"),
        (Draft::SelectorAsNumber, "selector-as-number"),
        (Draft::FreeCount, "unbounded-count"),
        (Draft::CountIsFreeOnTheLastRow, "unbounded-count optional-lookup"),
        (Draft::CountOfMinusOne, "cancelled-lookup"),
        (Draft::ReceiveFromTable, "cancelled-lookup"),
        (Draft::HiddenLargeCount, "count-above-weight"),
        (Draft::WrongBus, "one-sided-bus"),
    ] {
        assert_eq!(codes(check(&config(), &[draft], &[])), expected, "{draft:?}");
        assert_eq!(codes(check(&wide, &[draft], &["security-floor:0"])), expected, "{draft:?}");
    }
}

#[test]
fn correct_circuits_pass_as_a_whole() {
    check(&config(), &[PREPROCESSED], &[]).unwrap();
    check(&config(), &PORTS, &[]).unwrap();
    assert_eq!(codes(check(&config(), &PORTS[..1], &[])), "one-sided-bus");
}

#[test]
fn intended_findings_can_be_allowed() {
    let airs = [Draft::Correct, Draft::LastRowIsPadding];
    let report = format!("{:?}", check(&config(), &airs, &["no-row", "unread-public:0"]));
    assert!(report.contains("\nerror[unread-public]: table 1 "), "{report}");
    check(&config(), &airs, &["no-row", "unread-public:1:0"]).unwrap();
    let Err(CheckError::Findings { findings, .. }) = check(&config(), &airs, &["no-row"]) else {
        panic!("the public value is read");
    };
    let unread = &findings[0];
    assert_eq!((unread.code.as_str(), unread.table, &unread.indexes[..]), ("unread-public", 1, &[0][..]));
    check(&config(), &airs, &["no-row:0-1:0-2,3-9", &unread.rule]).unwrap();
    let wrong = check(&config(), &airs, &["no-rows"]);
    assert!(matches!(wrong, Err(CheckError::Failed(Error::Invalid { .. }))));
}

