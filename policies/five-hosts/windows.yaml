# yaml-language-server: $schema=../schema.json
#
# When hosts are on. Each file may have its own time zone.

timezone: America/New_York

policies:
  - name: working-days
    hosts: [work1, work2]
    run: [{ from: "Mon-Fri 07:30", to: "Mon-Fri 19:00" }]
    except: ["12-24..01-01", "07-04"]     # no window opens on these dates, every year

  # The colleagues in Lisbon have their own time zone.
  - name: lisbon-mornings
    hosts: [work1]
    timezone: Europe/Lisbon
    run: [{ from: "Mon-Fri 09:00", for: 4h }]

  # Training: on the first day of each month, and on Wednesdays.
  - name: training
    hosts: [forge]
    run:
      - { from: "0 8 1 * *", for: 12h }     # a crontab line works too
      - { from: "Wed 13:00", for: 6h }
