/** The bundle of the driver, which mysql-session.ts loads only for a test with MySQL. */
export { createConnection } from 'mysql2/promise';
