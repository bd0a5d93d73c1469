import { eachZone } from 'zonefall'

/** Uses so much CPU time on a core of any speed. A longer gap between two rounds is time without a core. */
const SPIN = `
CREATE FUNCTION spin(ms int) RETURNS int LANGUAGE plpgsql AS $$
DECLARE
  used interval := '0'; before timestamptz := clock_timestamp(); latest timestamptz; rounds int := 0;
BEGIN
  WHILE used < ms * interval '1 ms' LOOP
    latest := clock_timestamp();
    IF latest - before < '0.1 ms' THEN used := used + (latest - before); END IF;
    before := latest;
    rounds := rounds + 1;
  END LOOP;
  RETURN rounds;
END $$`

eachZone({
  setUp: async ({ database }) => {
    await database.query(SPIN)
    await database.query('CREATE TABLE orders (ref uuid PRIMARY KEY, rounds int)')
  },
})
