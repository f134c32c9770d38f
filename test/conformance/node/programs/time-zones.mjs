// cases: UTC America/New_York Australia/Lord_Howe Asia/Kolkata
process.env.TZ = process.argv[2];
console.log(new Date().constructor === Date, new new Date().constructor(5).getTime());
const format = new Intl.DateTimeFormat('en-US', { dateStyle: 'short', timeStyle: 'short' });
console.log(
  format.resolvedOptions().timeZone,
  format.format().slice(0, 5) === format.format(Date.now()).slice(0, 5),
);
// Around the changes of summer time, which skip and repeat clock readings.
for (const [month, day] of [
  [0, 15],
  [2, 10],
  [3, 7],
  [9, 6],
  [10, 3],
])
  for (const hour of [0, 1, 2, 3, 23]) {
    const date = new Date(2024, month, day, hour, 45);
    console.log(date.toISOString(), String(date), date.getDay(), date.getHours(), date.getTimezoneOffset());
    console.log(
      format.format(date),
      date.toLocaleString('en-US'),
      date.setDate(day - 1),
      date.setMinutes(-90),
    );
  }
for (const text of [
  '2024-07-01',
  '2024-07-01T12:00',
  '2024-07-01T12:00+02:00',
  'July 1, 2024 12:00',
  'never',
])
  console.log(Date.parse(text), new Date(text).getDate(), new Date(text).toDateString());
